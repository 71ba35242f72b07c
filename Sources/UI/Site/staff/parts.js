// @ts-check
// The parts that screens are made of.
import {h} from "../frame/dom.js"
import {isReadOnly} from "./api.js"

/** @typedef {import("./api.js").Json} Json */
/** @typedef {import("./live.js").Feed} Feed */
/** @typedef {"good" | "warn" | "bad" | "plain"} Tone */
/** @typedef {{name: string, cell: (row: Json) => unknown, isNumber?: boolean, isText?: boolean}} Column */
/** @typedef {{ring: Feed, availability: Feed, store: Feed, redraw: () => void}} Context */
/** @typedef {{feeds: Feed[], draw: () => unknown[], actions?: () => unknown[]}} Screen */

/** A feed's content, under the reason why it is missing or out of date.
 * @param {string} heading @param {Feed} feed @param {(value: Json) => unknown} draw */
export function panel(heading, feed, draw) {
  // The page has one banner for a node that does not answer.
  const failure = feed.failure?.status ? feed.failure.message : ""
  return h("section.panel", {"data-key": heading}, h("h2", heading), h("p.alert", failure),
    feed.value ? draw(feed.value) : !failure && hint("Loading…"))
}

/** @param {...unknown} content */
export const hint = (...content) => h("p.hint", content)

/** @param {string} label @param {string} value @param {Tone} tone @param {string} note */
export const tile = (label, value, tone, note) => h(`.tile.${tone}`, h("dt", label), h("dd", h("b", value), hint(note)))

/** @param {string} text @param {Tone} tone */
export const status = (text, tone) => h(`span.status.${tone}`, text)

/** @param {string} label @param {number} share From 0 to 1. */
export const bar = (label, share) => h("progress", {"aria-label": label, value: Number.isFinite(share) ? share : 0})

/** @param {string} name @param {(row: Json) => unknown} cell @returns {Column} */
export const column = (name, cell) => ({name, cell})

/** @param {string} name @param {(row: Json) => unknown} cell @returns {Column} */
export const numberColumn = (name, cell) => ({name, cell, isNumber: true})

/** For text of any length. @param {string} name @param {(row: Json) => unknown} cell @returns {Column} */
export const textColumn = (name, cell) => ({name, cell, isText: true})

/** It scrolls sideways where the screen is too narrow.
 * @param {string} label @param {Column[]} columns @param {Json[]} rows @param {string} whenEmpty */
export function table(label, columns, rows, whenEmpty) {
  if (!rows.length) return hint(whenEmpty)
  /** @param {Column} column */
  const kind = column => `${column.isNumber ? ".number" : ""}${column.isText ? ".prose" : ""}`
  return h(".scroller", {role: "region", "aria-label": label, tabindex: 0}, h("table",
    h("thead", h("tr", columns.map(column => h(`th${kind(column)}`, {scope: "col"}, column.name)))),
    h("tbody", rows.map(row => h("tr", columns.map(column => h(`td${kind(column)}`, column.cell(row))))))))
}

/** A button that changes something. @param {string} verb @param {string} subject @param {() => unknown} onclick */
export function action(verb, subject, onclick) {
  const label = `${verb} ${subject}`.trim()
  return h("button.button.small", {"data-key": label, "aria-label": label, disabled: isReadOnly(), onclick}, verb)
}

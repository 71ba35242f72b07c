// @ts-check
// The parts that the desk's screens share.
import {fill, h} from "../frame/dom.js"
import {formDialog} from "../frame/forms.js"
import {notice} from "../frame/notice.js"
import {uuid} from "../frame/uuid.js"
import {ask, describe} from "../staff/api.js"
import {Feed, patch} from "../staff/live.js"
import {hint, status} from "../staff/parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

/** @type {Record<string, import("../staff/parts.js").Tone>} */
const TONES = {
  live: "good", published: "good", done: "good", succeeded: "good", scheduled: "warn", paused: "warn", waiting: "warn",
  "needs review": "warn", held: "bad", active: "good", ending: "warn", past_due: "bad", failed: "bad",
  detected: "good", accepted: "good", proposed: "warn", "taken down": "bad", closed: "bad",
}

export const ID_RULE = {
  pattern: "[A-Za-z0-9_.\\-]{1,128}", title: "Up to 128 letters, digits, hyphens, underscores or dots.",
}

/** A route's path, with each value escaped. @param {TemplateStringsArray} parts @param {...unknown} values */
export const path = (parts, ...values) => String.raw(parts, ...values.map(value => encodeURIComponent(String(value))))

/** A query without the values that are empty. @param {Json} values */
export const query = values => String(new URLSearchParams(Object.entries(values).filter(([, value]) => value)))

/** From the page's URL. @param {string} name */
export const parameter = name => new URLSearchParams(location.search).get(name) ?? ""

export {uuid}

/** @param {string} text */
export const capitalized = text => text.charAt(0).toUpperCase() + text.slice(1)

/** @param {number} count @param {string} noun */
export const counted = (count, noun) => `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`

/** In the browser's time zone. @param {number} milliseconds */
export const moment = milliseconds =>
  new Date(milliseconds).toLocaleString("en-GB", {dateStyle: "medium", timeStyle: "short"})

export const TIME_ZONE = new Intl.DateTimeFormat().resolvedOptions().timeZone

/** The value of a `datetime-local` field. @param {number | undefined} milliseconds */
export function localTime(milliseconds) {
  if (!milliseconds) return ""
  return new Date(milliseconds - new Date(milliseconds).getTimezoneOffset() * 60_000).toISOString().slice(0, 16)
}

/** @param {string} value A `datetime-local` field's. */
export const fromLocalTime = value => value ? new Date(value).getTime() : undefined

/** Items with commas between. @param {string} text */
export const items = text => text.split(",").map(item => item.trim()).filter(Boolean)

/** @param {string} state */
export const badge = state => status(capitalized(state.replaceAll("_", " ")), TONES[state] ?? "plain")

/** A take-down or a closure overrides a title's own state. @param {Json} entry */
export function titleBadge({is_taken_down, is_closed, status}) {
  if (is_taken_down && status !== "deleted") return badge("taken down")
  return badge(is_closed && status === "live" ? "closed" : status)
}

/** @param {unknown} heading @param {unknown} actions @param {...unknown} content */
export const page = (heading, actions, ...content) =>
  h(".page", h(".heading", h("h1", {tabindex: -1}, heading), h(".actions", actions)), content)

/** @param {string} heading @param {...unknown} content */
export const section = (heading, ...content) => h("section.panel", h("h2", heading), content)

/** @param {string} id @param {string} [name] */
export const titleLink = (id, name) =>
  h("a.link.clipped", {href: path`/desk/title?id=${id}`, title: name, dir: "auto"}, name || id)

/** @param {Json} job @param {string} text @param {string} [label] Where several links have the same text. */
export const jobLink = (job, text, label) =>
  h("a.link", {href: path`/desk/encode?job=${job.job_id}`, "aria-label": label}, text)

/** @param {string} label @param {string} name @param {boolean} checked */
export const checkbox = (label, name, checked = false) =>
  h("label.check", h("input", {type: "checkbox", name, checked}), label)

/**
 * A button that shows the failure of its work, and ignores clicks until that has ended.
 * @param {string} verb @param {string} subject Only for its accessible name. @param {() => unknown} work
 */
export function button(verb, subject, work, {isPrimary = false, key = ""} = {}) {
  const label = `${verb} ${subject}`.trim()
  const made = h(`button.button.small${isPrimary ? ".primary" : ""}`, {
    type: "button", "aria-label": label, "data-key": label + key, "data-owned": true,
    async onclick() {
      if (made.ariaBusy) return
      made.ariaBusy = "true"
      await Promise.resolve().then(work).catch(error => notice(error.message))
      made.ariaBusy = null
    },
  }, verb)
  return made
}

/**
 * A form in a dialog. A failure is shown in it, so what was typed stays.
 * @param {string} heading @param {unknown} fields @param {string} verb @param {(values: Json) => unknown} submit
 */
export function prompt(heading, fields, verb, submit, {isDanger = false} = {}) {
  formDialog(heading, fields, verb, submit, {describe, isDanger})
}

/**
 * A POST that a form may send several times, and that must take effect only once.
 * @param {string} route @param {() => void} onChange Is also called when the outcome is unknown.
 */
export function postOnce(route, onChange) {
  let key = uuid()
  let isInDoubt = false
  /** @param {Json} body */
  return body => ask("POST", route, body, {headers: {"Idempotency-Key": key}, seconds: 20}).then(answer => {
    onChange()
    return answer
  }, error => {
    isInDoubt ||= error.status === 0 || error.status >= 500
    // A refused request has used its key up.
    if (!isInDoubt) {
      key = uuid()
      throw error
    }
    onChange()
    const advice = "The first try may have gone through. Try again unchanged, or close this and check the list."
    error.message = error.status === 422 ? advice : `${error.message} ${advice}`
    throw error
  })
}

/**
 * A panel that follows a route.
 * @param {string} heading @param {string | (() => string)} route @param {number} seconds
 * @param {(value: Json) => unknown} draw @param {AbortSignal} signal
 */
export function livePanel(heading, route, seconds, draw, signal, {controls = /** @type {unknown} */ (null)} = {}) {
  const feed = new Feed(route, seconds)
  const content = () => h(".stack", h("p.alert", {role: "status"}, feed.failure?.message),
    feed.value ? draw(feed.value) : !feed.failure && hint("Loading…"))
  const shown = content()
  feed.run(signal, () => patch(shown, content()))
  return {element: section(heading, controls, shown), refresh: () => feed.refresh()}
}

/** Shows what `load` returns, or its failure with a way to try again. @param {() => Promise<unknown>} load */
export function loaded(load) {
  const element = h(".stack", hint("Loading…"))
  const attempt = () => load().then(content => fill(element, content), error =>
    fill(element, h("p.alert", {role: "alert"}, error.message), h(".actions", button("Try again", "", attempt))))
  attempt()
  return element
}

/** A button that chooses files. @param {string} verb @param {Json} attributes @param {(files: File[]) => void} take */
export const fileButton = (verb, attributes, take) => h("label.button.small.file", verb, h("input", {
  type: "file", ...attributes,
  onchange(/** @type {{target: HTMLInputElement}} */ {target}) {
    if (target.files?.length) take([...target.files])
    target.value = ""
  },
}))

/** @param {string} words @param {HTMLElement} chooser @param {(files: File[]) => void} take */
export function dropZone(words, chooser, take) {
  const zone = h(".drop", {
    ondragover: () => zone.classList.add("dragged"),
    ondragleave: () => zone.classList.remove("dragged"),
    ondrop(/** @type {DragEvent} */ event) {
      zone.classList.remove("dragged")
      if (event.dataTransfer?.files.length) take([...event.dataTransfer.files])
    },
  }, h("p", words), chooser)
  return zone
}

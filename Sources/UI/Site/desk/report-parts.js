// @ts-check
// What the reports share: waiting for a count, CSV downloads, and formats.
import {fill, h, pause} from "../frame/dom.js"
import {select} from "../frame/forms.js"
import {exchange, read, unlessMissing} from "../staff/api.js"
import {hint} from "../staff/parts.js"
import {button, loaded, query} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

const REQUEST_SECONDS = 20
const OFFERED_MONTHS = 120

/** @param {number} value */
export const number = value => value.toLocaleString("en", {maximumFractionDigits: Math.abs(value) < 100 ? 1 : 0})

/** @param {number} share */
export const percent = share => Number.isFinite(share) ? `${number(100 * share)}%` : "–"

/** @param {string} month Such as 2026-11. */
export const monthName = month =>
  new Date(month).toLocaleDateString("en-GB", {month: "short", year: "numeric", timeZone: "UTC"})

/** @param {number} count */
export function monthsAgo(count) {
  const now = new Date()
  return new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() - count)).toISOString().slice(0, 7)
}

/** @param {string} label @param {string} chosen @param {(month?: any) => void} onChange */
export function monthField(label, chosen, onChange) {
  const months = Array.from({length: OFFERED_MONTHS}, (_, count) => monthsAgo(count))
  return select(label, label.toLowerCase(), months.map(month => [month, monthName(month)]), chosen, onChange)
}

/** Asks again while the node is counting. @param {string} route @param {Json} values @param {AbortSignal} signal */
async function finished(route, values, signal) {
  const target = `${route}?${query(values).replaceAll("+", "%20")}`
  for (;;) {
    const answer = await exchange("GET", target, undefined, {seconds: REQUEST_SECONDS, signal})
    if (answer.body.type.startsWith("text/csv") || (await read(answer)).as_of_ms) return answer
    await pause(1000)
  }
}

/** @param {string} route @param {Json} values @param {AbortSignal} signal */
export const fetchReport = (route, values, signal) => finished(route, values, signal).then(read)

/**
 * @param {string} verb @param {string} name The file's, without its extension.
 * @param {string} route @param {Json} values @param {AbortSignal} signal
 */
export const csvButton = (verb, name, route, values, signal) => button(verb, name, async () => {
  const href = URL.createObjectURL((await finished(route, {...values, format: "csv"}, signal)).body)
  h("a", {href, download: `${name}.csv`}).click()
  setTimeout(() => URL.revokeObjectURL(href), 60_000)
})

/**
 * One of billing's reports, for the months that the reader chooses.
 * @param {string} route @param {string} name The file's. @param {AbortSignal} signal
 * @param {(report: Json, download: HTMLElement) => unknown} draw
 */
export function billingReport(route, name, signal, draw) {
  const period = {from: monthsAgo(11), to: monthsAgo(0)}
  const content = h("div")
  /** @param {Json} change */
  function show(change) {
    const {from, to} = Object.assign(period, change)
    fill(content, loaded(async () => {
      const report = await fetchReport(route, {from, to}, signal).catch(unlessMissing)
      if (!report) return hint("This cluster has no payment provider, so it has no subscribers to report.")
      return draw(report, csvButton("Download CSV", `${name} ${from} to ${to}`, route, {from, to}, signal))
    }))
  }
  show({})
  return [h(".pair.report-options", monthField("From", period.from, from => show({from})),
    monthField("To", period.to, to => show({to}))), content]
}

// @ts-check
// The slices of attempts that have become worse, as sentences.
import {h, said} from "../frame/dom.js"
import {DIMENSIONS, MEASURES, milliseconds, stepName} from "./quality-terms.js"
import {urlOfSlice} from "./quality-view.js"
import {number, share} from "../staff/format.js"
import {hint} from "../staff/parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

/** @type {Record<string, {happened: (change: Json) => string, next: string[]}>} */
const METRICS = {
  video_start_failures: {happened: () => "attempts failed to start", next: ["error"]},
  exits_before_video_start: {happened: () => "attempts were left before the first frame", next: []},
  video_playback_failures: {happened: () => "plays failed after the start", next: ["error"]},
  video_startup_time: {happened: change => `starts took over ${milliseconds(change.slower_than_ms)}`, next: []},
  rebuffering: {happened: () => "plays stalled", next: ["source"]},
}

/** @param {Json} report */
export function changeList(report) {
  /** @type {Json[]} */
  const changes = report.changes
  if (changes.length) return h("ol.lines.changes", changes.map(change => h("li", sentence(change, report))))
  if (report.filters.some((/** @type {Json} */ filter) => filter.dimension === "error")) {
    return hint("Remove the filter on the error to see what has changed.")
  }
  const isComparable = report.current.plays + report.current.video_start_failures > 0 && report.previous.plays > 0
  return hint(isComparable ? "Nothing is worse than in the previous period, beyond chance."
    : "A comparison needs measured attempts in this period and in the one before.")
}

/** @param {Json} change @param {Json} report */
function sentence(change, report) {
  const {happened, next} = METRICS[change.metric]
  const metric = MEASURES.find(measure => measure.metric === change.metric)?.field
  /** @type {Json[]} */
  const slice = change.slice
  const conditions = slice.map(({dimension, name}, index) =>
    [index > 0 && " · ", `${DIMENSIONS[dimension]} `, h("b", said(name))])
  return h(".text",
    h("a.status.bad", {href: urlOfSlice(slice, next, {metric})}, slice.length ? conditions : "All attempts"),
    h("p", `${share(change.affected / change.base)} of ${number(change.base)} ${happened(change)}, where`
      + ` ${share(change.expected / change.base)} is usual: ${number(Math.round(change.affected - change.expected))}`
      + ` more than expected, ${when(change, report)}.`))
}

/** @param {Json} change @param {Json} report */
function when({from_ms, until_ms}, report) {
  const first = stepName(report, from_ms)
  if (until_ms === report.until_ms) return from_ms === report.from_ms ? "throughout the period" : `since ${first}`
  const last = stepName(report, until_ms - report.step_ms)
  return first === last ? `only on ${first}` : `from ${first} to ${last}`
}

// @ts-check
// What the quality screen shows: its period, filters, grouping and metric. The page's URL holds all of it.
import {DIMENSIONS, MEASURES} from "./quality-terms.js"

/** @typedef {import("../staff/api.js").Json} Json */

/** The grouping that the report's points give. */
export const BY_TIME = "time"
const DEFAULT_PERIOD = "hours=24"

const parameters = () => new URLSearchParams(location.search)

/** Such as days=7. */
export function period() {
  const unit = ["days", "hours"].find(name => parameters().has(name))
  return unit ? `${unit}=${parameters().get(unit)}` : DEFAULT_PERIOD
}

export const isPast = () => parameters().has("until_ms")

export function grouping() {
  const by = parameters().get("by") ?? ""
  return by === BY_TIME || Object.hasOwn(DIMENSIONS, by) ? by : "video_id"
}

export const measure = () => MEASURES.find(({field}) => field === parameters().get("metric")) ?? MEASURES[1]

export function reportPath() {
  const query = new URLSearchParams(period())
  for (const [name, value] of parameters()) {
    if (name === "until_ms" || Object.hasOwn(DIMENSIONS, name)) query.set(name, value)
  }
  if (grouping() !== BY_TIME) query.set("by", grouping())
  return `/attempts?${query}`
}

/** The page's URL with other parameters. An undefined one is removed. @param {Json} changes */
export function urlWith(changes) {
  const query = parameters()
  for (const [name, value] of Object.entries(changes)) {
    if (value === undefined) query.delete(name)
    else query.set(name, value)
  }
  return `${location.pathname}?${query}`
}

/** @param {string} wanted As `period` gives it. @param {number} [until] A time in its last hour or day. */
export const urlOfPeriod = (wanted, until) =>
  urlWith({hours: undefined, days: undefined, ...Object.fromEntries(new URLSearchParams(wanted)), until_ms: until})

/** Adds filters, and groups by the first of the preferred dimensions that still varies.
 * @param {Json[]} slice @param {string[]} preferred @param {Json} more */
export function urlOfSlice(slice, preferred, more = {}) {
  const filters = Object.fromEntries(slice.map(({dimension, value}) => [dimension, value]))
  const by = [...preferred, "device", BY_TIME].find(name => !(name in filters) && !parameters().has(name))
  return urlWith({...filters, by, ...more})
}

// @ts-check
// Whether playback is good, where it is bad, and since when.
import {h, said} from "../frame/dom.js"
import {choices} from "../frame/forms.js"
import {lineChart} from "./charts.js"
import {changeList} from "./quality-changes.js"
import {day, DIMENSIONS, hour, isDaily, MEASURES, milliseconds, stepName} from "./quality-terms.js"
import * as view from "./quality-view.js"
import {number} from "../staff/format.js"
import {go} from "../staff/frame.js"
import {Feed} from "../staff/live.js"
import {column, hint, numberColumn, panel, table, tile} from "../staff/parts.js"

/** @typedef {import("../staff/api.js").Json} Json */
/** @typedef {import("./quality-terms.js").Measure} Measure */

const MAX_ROWS = 15
const POLL_SECONDS = 60
const TIMEOUT_SECONDS = 60
const PERIODS = [
  ["hours=6", "6 hours"], ["hours=24", "24 hours"], ["hours=72", "3 days"], ["days=7", "7 days"],
  ["days=30", "30 days"],
]
const GROUPINGS = [...Object.entries(DIMENSIONS), [view.BY_TIME, "Time"]]
/** @type {Record<string, string>} */
const WITHOUT_VALUE = {episode_id: "No episode", browser: "No browser", source: "No source", error: "No error"}

/** @param {import("../staff/parts.js").Context} context @returns {import("../staff/parts.js").Screen} */
export function quality({redraw}) {
  const feed = new Feed(view.reportPath, POLL_SECONDS)
  feed.options = {seconds: TIMEOUT_SECONDS}

  /** Keeps the page where it is. @param {Json} changes */
  function change(changes) {
    const path = view.reportPath()
    history.replaceState(null, "", view.urlWith(changes))
    if (view.reportPath() !== path) feed.refresh()
    redraw()
  }

  /** @param {Json} report */
  const results = report => [
    h("dl.tiles.measures", MEASURES.map(measure => measureTile(measure, report))),
    h("section.panel", h("h2", "What has become worse"), changeList(report)),
    h("section.panel", h("h2", "Over time"),
      choices("Metric", MEASURES.map(({field, name}) => [field, name]), view.measure().field,
        (/** @type {string} */ metric) => change({metric})),
      chart(report)),
    h("section.panel", h("h2", "Breakdown"),
      choices("By", GROUPINGS, view.grouping(), (/** @type {string} */ by) => change({by})), breakdown(report)),
  ]

  return {
    feeds: [feed],
    draw: () => [
      panel("Playback quality", feed, selection),
      // Without it, a URL with a bad filter would be a dead end.
      feed.failure?.status === 400 && h("p", h("a", {href: location.pathname}, "Show all attempts of the last day")),
      feed.value && (feed.value.current.attempts + feed.value.previous.attempts > 0 ? results(feed.value)
        : h("section.panel", hint("There is no attempt to play in this period. New ones take a minute or two."))),
    ],
  }
}

/** The period and the filters. @param {Json} report */
function selection(report) {
  const {from_ms: from, until_ms: until} = report
  const range = isDaily(report) ? `${day(from)} to ${day(until - 1)}` : `${hour(from)} to ${hour(until)}`
  const later = until + (until - from) - 1
  const laterURL = view.urlWith({until_ms: later < Date.now() ? later : undefined})
  /** @param {Json} filter */
  const chip = ({dimension, name}) => h("a.chip",
    {href: view.urlWith({[dimension]: undefined}), "aria-label": `Remove the filter ${DIMENSIONS[dimension]}: ${name}`},
    `${DIMENSIONS[dimension]}: `, h("b", said(name)), h("span", "×"))
  return [
    choices("Period", PERIODS, view.period(), (/** @type {string} */ period) => go(view.urlOfPeriod(period))),
    hint(`${range} UTC, against the equal period before. `,
      h("a", {href: view.urlWith({until_ms: from - 1})}, "Earlier"),
      view.isPast() && [" · ", h("a", {href: laterURL}, "Later")]),
    report.filters.length > 0 && h(".applied", report.filters.map(chip)),
  ]
}

/** @param {Measure} measure @param {Json} report */
function measureTile({field, name, format, metric, limit}, {current, previous, changes}) {
  const value = current[field]
  const notes = [`Before: ${format(previous[field])}`]
  /** @type {import("../staff/parts.js").Tone} */
  let tone = limit === undefined || value === undefined ? "plain" : "good"
  if (field === "attempts") {
    const others = ["unmeasured", "refused", ...current.pending ? ["pending"] : []]
    notes.unshift(others.map(name => `${number(current[name])} ${name}`).join(", "))
  }
  if (field === "video_startup_time_p50_ms") notes.unshift("Median")
  if (limit !== undefined && value > limit) {
    tone = "bad"
    notes.push(`Over ${format(limit)}`)
  } else if (changes.some((/** @type {Json} */ change) => change.metric === metric)) {
    tone = "warn"
    notes.push("Worse in a slice")
  }
  return tile(name, format(value), tone, notes.join(" · "))
}

/** @param {Json} report @param {Json} point */
const urlOfHours = (report, point) =>
  isDaily(report) ? view.urlOfPeriod("hours=24", point.at_ms + report.step_ms - 1) : undefined

/** @param {Json} report */
function chart(report) {
  const {field, format} = view.measure()
  /** @type {Json[]} */
  const points = report.points
  if (points.length < 2) return hint("Choose a longer period for a chart.")
  const series = [["This period", "current"], ["Previous period", "previous"]].map(([name, period]) =>
    ({name, values: points.map(point => point[period][field]), summary: report[period][field] ?? NaN}))
  return [
    h(".comparison", lineChart(points.map(point => point.at_ms), series, format, {
      minTop: field === "attempts" ? 2 : 0.0001,
      label: time => stepName(report, time),
      link: index => urlOfHours(report, points[index]),
    })),
    isDaily(report) && hint("Choose a day to see its hours."),
  ]
}

/** @param {Json} report */
function breakdown(report) {
  const by = view.grouping()
  if (by === view.BY_TIME) {
    /** @param {Json} point */
    const name = point => isDaily(report) ? h("a.link", {href: urlOfHours(report, point)}, day(point.at_ms))
      : hour(point.at_ms)
    return figureTables(column("Time, UTC", name), [...report.points].reverse())
  }
  /** @type {Json[]} */
  const groups = report.groups
  if (groups.length && groups[0].dimension !== by) return hint("Loading…")
  const count = report.group_count
  const limit = count > groups.length ? ` These are ${groups.length} of ${number(count)}.` : ""
  return [
    figureTables(column(DIMENSIONS[by], groupName), groups),
    groups.length > 0 && hint("The most failures and stalls come first. Choose a row to filter by it.",
      ` The small figures are the previous period’s.${limit}`),
  ]
}

/** @param {Json} group */
function groupName(group) {
  if (!group.value) return h("span.hint", WITHOUT_VALUE[group.dimension] ?? "Unknown")
  const next = group.dimension === "video_id" ? ["episode_id"] : ["error", "video_id"]
  return h("a.link.clipped", {href: view.urlOfSlice([group], next), title: group.name}, said(group.name))
}

/** @param {import("../staff/parts.js").Column} first @param {Json[]} rows */
function figureTables(first, rows) {
  const columns = [
    first,
    ...MEASURES.map(({field, name, format, limit}) => numberColumn(name, ({current, previous}) => [
      h(limit !== undefined && current[field] > limit ? "b.over-limit" : "span", format(current[field])),
      h("small", format(previous[field])),
    ])),
    numberColumn("Time stalled, p50 / p95", ({current}) =>
      [current.rebuffer_duration_p50_ms, current.rebuffer_duration_p95_ms].map(milliseconds).join(" / ")),
    numberColumn("Unmeasured", row => number(row.current.unmeasured)),
    numberColumn("Refused", row => number(row.current.refused)),
  ]
  const rest = rows.slice(MAX_ROWS)
  return h(".figures",
    table("Playback quality", columns, rows.slice(0, MAX_ROWS), "There is no attempt to play in this period."),
    rest.length > 0 && h("details", h("summary", `${rest.length} more`),
      table("More playback quality", columns, rest, "")))
}

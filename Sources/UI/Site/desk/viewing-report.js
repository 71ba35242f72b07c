// @ts-check
// A month's minutes, viewers and completion.
import {fill, h} from "../frame/dom.js"
import {select} from "../frame/forms.js"
import {bar, column, hint, numberColumn, table, textColumn, tile} from "../staff/parts.js"
import {barChart} from "./bar-chart.js"
import {capitalized, counted, loaded, moment, section} from "./parts.js"
import {csvButton, fetchReport, monthField, monthName, monthsAgo, number, percent} from "./report-parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

const ROUTE = "/reports/viewing"
const SHOWN_ROWS = 200
const COUNTRIES = new Intl.DisplayNames("en", {type: "region"})
/** A row's name, by grouping. @type {Record<string, (row: Json) => string>} */
const NAMES = {
  title: row => row.title ?? row.video_id,
  licensor: row => row.licensor ?? "No licensor",
  country: row => COUNTRIES.of(row.country) ?? row.country,
  day: row => row.day,
}

/** @param {number} milliseconds */
const minutes = milliseconds => number(milliseconds / 60_000)

/** @param {AbortSignal} signal */
export function viewingReport(signal) {
  const choice = {month: monthsAgo(0), by: "title"}
  const content = h("div")
  /** @param {Json} change */
  function show(change) {
    const {month, by} = Object.assign(choice, change)
    fill(content, loaded(async () => {
      const days = await fetchReport(ROUTE, {month, by: "day"}, signal)
      return [overview(days), breakdown(month, by, await topRows(month, by, signal), signal)]
    }))
  }
  show({})
  const groupings = Object.keys(NAMES).map(name => [name, capitalized(name)])
  /** @type {(by?: string) => void} */
  const regroup = by => show({by})
  return [h(".pair.report-options", monthField("Month", choice.month, month => show({month})),
    select("Group by", "by", groupings, choice.by, regroup)), content]
}

/** @param {string} month @param {string} by @param {AbortSignal} signal */
async function topRows(month, by, signal) {
  /** @type {Json[]} */
  const rows = []
  let cursor = ""
  do {
    const page = await fetchReport(ROUTE, {month, by, cursor}, signal)
    rows.push(...page.rows)
    if (by !== "day") rows.sort((a, b) => b.played_ms - a.played_ms).splice(SHOWN_ROWS)
    cursor = page.next_cursor
  } while (cursor)
  return rows
}

/** @param {Json} report By day. */
function overview({month, total, rows, is_final, final_on, as_of_ms}) {
  const length = new Date(Number(month.slice(0, 4)), Number(month.slice(5)), 0).getDate()
  const values = Array.from({length}, () => 0)
  for (const row of rows) values[Number(row.day.slice(8)) - 1] = row.played_ms / 60_000
  const sources = `${minutes(total.offline_ms)} offline, ${minutes(total.estimated_ms)} estimated`
  const status = is_final ? "Final." : `Provisional until ${final_on}, because offline viewing may still arrive.`
  return [
    h("dl.tiles", tile("Minutes", minutes(total.played_ms), "plain", sources),
      tile("Viewers", number(total.viewers), "plain", "Distinct profiles"),
      tile("Plays", number(total.plays), "plain", `${number(total.unmeasured_plays)} reported no time`),
      tile("Completed", percent(total.completions / total.plays), "plain", counted(total.completions, "play"))),
    section("Minutes by day",
      barChart(values.map((_, index) => `${index + 1} ${monthName(month)}`), [{name: "Minutes", values}], number),
      hint(`${status} Days are in UTC. Counted ${moment(as_of_ms)}.`)),
  ]
}

/** @param {string} month @param {string} by @param {Json[]} rows @param {AbortSignal} signal */
function breakdown(month, by, rows, signal) {
  const most = Math.max(...rows.map(row => row.played_ms))
  const columns = [
    textColumn(capitalized(by), row => h("bdi", NAMES[by](row))),
    numberColumn("Minutes", row => minutes(row.played_ms)),
    numberColumn("Viewers", row => number(row.viewers)), numberColumn("Plays", row => number(row.plays)),
    numberColumn("Completed", row => percent(row.completions / row.plays)),
    column("Minutes compared", row => bar(`Minutes of ${NAMES[by](row)}`, row.played_ms / most)),
  ]
  if (by === "licensor") {
    columns.push(column("Statement", ({licensor}) =>
      licensor && csvButton("CSV", `${licensor} ${month}`, ROUTE, {month, by: "statement", licensor}, signal)))
  }
  return h("section.panel",
    h(".heading", h("h2", `By ${by}`),
      csvButton("Download CSV", `viewing ${month} by ${by}`, ROUTE, {month, by}, signal)),
    table(`Viewing by ${by}`, columns, rows, "Nothing was watched in this month."),
    rows.length === SHOWN_ROWS && hint(`These are the ${SHOWN_ROWS} most watched. The CSV file has all.`))
}

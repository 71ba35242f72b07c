// @ts-check
// The audience of a series' episodes, and where in each viewers leave.
import {fill, h} from "../frame/dom.js"
import {select} from "../frame/forms.js"
import {column, hint, numberColumn, table, textColumn} from "../staff/parts.js"
import {barChart} from "./bar-chart.js"
import {loaded, moment, section} from "./parts.js"
import {csvButton, fetchReport, number, percent} from "./report-parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

const ROUTE = "/reports/episodes"

/** @param {AbortSignal} signal */
export const episodeReport = signal => loaded(async () => {
  /** @type {Json[]} */
  const all = (await fetchReport(ROUTE, {}, signal)).series
  if (!all.length) return hint("Nobody has watched a series yet.")
  const content = h("div")
  const show = (series = "") =>
    fill(content, loaded(async () => audiences(await fetchReport(ROUTE, {series}, signal), series, signal)))
  const options = all.map(one => [one.video_id, `${one.title} (${number(one.viewers)})`])
  return [h(".pair.report-options", select("Series, with its viewers", "series", options, "", show)), show(all[0].video_id)]
})

/** The part of an episode in which most viewers left. @param {Json} episode */
function worstPart({left}) {
  const step = left.indexOf(Math.max(...left))
  return left[step] ? `${100 * step / left.length} to ${100 * (step + 1) / left.length}%` : "–"
}

/** @param {Json} episode */
function curve({viewers, completions, left}) {
  let staying = viewers
  const values = left.map((/** @type {number} */ count) => (staying -= count) + count)
  const labels = values.map((/** @type {number} */ _, /** @type {number} */ step) => `${100 * step / left.length}%`)
  return barChart([...labels, "The end"], [{name: "Viewers who got this far", values: [...values, completions]}], number)
}

/** @param {Json} report @param {string} series @param {AbortSignal} signal */
function audiences(report, series, signal) {
  /** @type {Json[]} */
  const episodes = report.episodes
  const chart = h("div")
  const showCurve = (id = "") => fill(chart, curve(episodes.find(one => one.episode_id === id) ?? episodes[0]))
  const options = episodes.map(one => [one.episode_id, `${one.episode} ${one.title}`])
  return [
    h(".columns",
      section("Audience by episode", barChart(episodes.map(one => one.episode), [
        {name: "Began it", values: episodes.map(one => one.viewers)},
        {name: "Finished it", values: episodes.map(one => one.completions)},
      ], number)),
      section("Where viewers leave", select("Episode", "episode", options, "", showCurve), showCurve())),
    h("section.panel",
      h(".heading", h("h2", "Episodes"), csvButton("Download CSV", `episodes of ${series}`, ROUTE, {series}, signal)),
      table("Audience of each episode", [
        column("Episode", one => one.episode), textColumn("Name", one => h("bdi", one.title)),
        numberColumn("Viewers", one => number(one.viewers)),
        numberColumn("Finished", one => percent(one.completions / one.viewers)),
        numberColumn("Began the next", one => one === episodes.at(-1) ? "–" : percent(one.continued / one.viewers)),
        numberColumn("Most left at", worstPart),
      ], episodes, ""),
      hint(`Profiles, from the whole viewing history. Counted ${moment(report.as_of_ms)}.`)),
  ]
}

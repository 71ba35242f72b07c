// @ts-check
// What viewers experience, and the edge caches that serve them.
import {h} from "../frame/dom.js"
import {choices} from "../frame/forms.js"
import {edgeList} from "./edges.js"
import {microseconds, number, percent} from "../staff/format.js"
import {Feed} from "../staff/live.js"
import {column, numberColumn, panel, table} from "../staff/parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

const MAX_ROWS = 20
const GROUPS = [["video_id", "Title"], ["region", "Region"], ["device", "Device"], ["edge", "Edge"]]
const PERIODS = [[1, "This hour"], [24, "24 hours"], [168, "7 days"]]

/** @param {import("../staff/parts.js").Context} context @returns {import("../staff/parts.js").Screen} */
export function viewing({redraw}) {
  const query = {by: "video_id", hours: 24}
  const quality = new Feed(() => `/quality?by=${query.by}&hours=${query.hours}`, 15)
  const edges = new Feed("/edges", 5)
  const drawEdges = edgeList(redraw, () => edges.refresh())

  /** @param {Json} changed */
  function choose(changed) {
    Object.assign(query, changed)
    quality.refresh()
  }

  /** Those with the most stalls and errors come first. @param {Json} report */
  function qualityTable(report) {
    /** @type {Json[]} */
    const rows = [...report.sums]
    rows.sort((a, b) => b.rebuffers + b.errors - a.rebuffers - a.errors || b.starts - a.starts)
    return [
      h(".pair", choices("By", GROUPS, query.by, (/** @type {string} */ by) => choose({by})),
        choices("Period", PERIODS, query.hours, (/** @type {number} */ hours) => choose({hours}))),
      table("Playback quality", [
        column("Name", row => h("bdi.clipped", {title: row.name}, row.name)),
        numberColumn("Plays", row => number(row.starts)),
        numberColumn("Mean start time", row => microseconds(1000 * row.startup_ms / row.starts)),
        numberColumn("Stalls", row => number(row.rebuffers)),
        numberColumn("Time stalled", row => percent(row.rebuffer_ms / (row.played_ms + row.rebuffer_ms))),
        numberColumn("Errors", row => number(row.errors)),
      ], rows.slice(0, MAX_ROWS), "No player has reported in this period."),
    ]
  }

  return {
    feeds: [quality, edges],
    draw: () => [
      panel("Playback", quality, qualityTable),
      panel("Edge caches", edges, list => drawEdges(list.edges)),
    ],
  }
}

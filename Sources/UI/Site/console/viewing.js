// @ts-check
// What viewers experience, and the edge caches that serve them.
import {h} from "../frame/dom.js"
import {choices} from "../frame/forms.js"
import {change, drainEdge} from "./actions.js"
import {bytes, microseconds, number, percent} from "../staff/format.js"
import {Feed} from "../staff/live.js"
import {action, bar, column, hint, numberColumn, panel, status, table} from "../staff/parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

const MAX_ROWS = 20
const GROUPS = [["video_id", "Title"], ["region", "Region"], ["device", "Device"], ["edge", "Edge"]]
const PERIODS = [[1, "This hour"], [24, "24 hours"], [168, "7 days"]]
/** @type {Record<string, import("../staff/parts.js").Tone>} */
const EDGE_TONES = {up: "good", draining: "warn", unhealthy: "bad", down: "bad"}

/** @returns {import("../staff/parts.js").Screen} */
export function viewing() {
  const query = {by: "video_id", hours: 24}
  const quality = new Feed(() => `/quality?by=${query.by}&hours=${query.hours}`, 15)
  const edges = new Feed("/edges", 5)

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
      panel("Edge caches", edges, list => edgeTable(list.edges, () => edges.refresh())),
    ],
  }
}

/** An edge fetches whole chunks, so it may fetch more than it serves. @param {Json} report */
const hitRate = report => report.served_bytes ? Math.max(0, 1 - report.missed_bytes / report.served_bytes) : undefined

/** @param {Json} edge @param {() => void} onChange */
function drainButton(edge, onChange) {
  if (edge.state !== "draining") return action("Drain", edge.name, () => drainEdge(edge.name, onChange))
  return action("Resume", edge.name, () => change("DELETE", `/edges/${encodeURIComponent(edge.name)}/drain`, onChange))
}

/** @param {Json[]} edges @param {() => void} onChange */
const edgeTable = (edges, onChange) => [
  table("Edges", [
    column("Edge", edge => edge.name),
    column("State", edge => status(edge.state, EDGE_TONES[edge.state] ?? "plain")),
    column("Site", edge => `${edge.site}, ${edge.region}`),
    numberColumn("Served", edge => bytes(edge.report?.served_bytes)),
    numberColumn("Hit rate", ({report}) => percent(report && hitRate(report))),
    column("Fill", ({name, report}) => report?.planned_bytes > 0 ? [
      bar(`Fill of ${name}`, report.filled_bytes / report.planned_bytes),
      ` ${bytes(report.filled_bytes)} of ${bytes(report.planned_bytes)}`,
    ] : "Nothing planned"),
    numberColumn("Action", edge => drainButton(edge, onChange)),
  ], edges, "No edge is registered, so the nodes serve all media. Add one with marquee edge add."),
  edges.length > 0 && hint("Bytes served and hit rates are counted since each edge started."),
]

// @ts-check
// The edge caches: a table of them, and for a large fleet a summary by region and a filter.
import {field} from "../frame/forms.js"
import {change, drainEdge} from "./actions.js"
import {bytes, number, percent} from "../staff/format.js"
import {action, bar, column, hint, numberColumn, status, table} from "../staff/parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

const MAX_ROWS = 20
/** The states that need attention come first. */
const STATES = ["down", "unhealthy", "draining", "up"]
/** @type {Record<string, import("../staff/parts.js").Tone>} */
const TONES = {up: "good", draining: "warn", unhealthy: "bad", down: "bad"}

/** Returns a function that draws the edges. @param {() => void} redraw @param {() => void} onChange */
export function edgeList(redraw, onChange) {
  let filter = ""

  const filterField = () => field("Filter by name, site, region or state", "filter", {
    type: "search", required: false, "data-owned": true,
    oninput(/** @type {{target: HTMLInputElement}} */ event) {
      filter = event.target.value.trim().toLowerCase()
      redraw()
    },
  })

  return (/** @type {Json[]} */ edges) => {
    const counted = hint("Bytes served and hit rates are counted since each edge started.")
    if (edges.length <= MAX_ROWS) {
      const none = "No edge is registered, so the nodes serve all media. Add one with marquee edge add."
      return [edgeTable(edges, none, onChange), edges.length > 0 && counted]
    }
    const matching = edges.filter(edge => [edge.name, edge.site, edge.region, edge.state]
      .some(text => text.toLowerCase().includes(filter)))
    matching.sort((a, b) => STATES.indexOf(a.state) - STATES.indexOf(b.state))
    const shown = matching.slice(0, MAX_ROWS)
    return [
      filterField(),
      edgeTable(shown, "No edge matches.", onChange),
      hint(`Showing ${shown.length} of ${number(matching.length)} edges. Those that are not up come first.`),
      regionTable(edges),
      counted,
    ]
  }
}

/** An edge fetches whole chunks, so it may fetch more than it serves. @param {Json} report */
const hitRate = report => report.served_bytes ? Math.max(0, 1 - report.missed_bytes / report.served_bytes) : undefined

/** @param {Json} edge @param {() => void} onChange */
function drainButton(edge, onChange) {
  if (edge.state !== "draining") return action("Drain", edge.name, () => drainEdge(edge.name, onChange))
  return action("Resume", edge.name, () => change("DELETE", `/edges/${encodeURIComponent(edge.name)}/drain`, onChange))
}

/** @param {Json[]} edges @param {string} whenEmpty @param {() => void} onChange */
const edgeTable = (edges, whenEmpty, onChange) => table("Edges", [
  column("Edge", edge => edge.name),
  column("State", edge => status(edge.state, TONES[edge.state] ?? "plain")),
  column("Site", edge => `${edge.site}, ${edge.region}`),
  numberColumn("Served", edge => bytes(edge.report?.served_bytes)),
  numberColumn("Hit rate", ({report}) => percent(report && hitRate(report))),
  column("Fill", ({name, report}) => report?.planned_bytes > 0 ? [
    bar(`Fill of ${name}`, report.filled_bytes / report.planned_bytes),
    ` ${bytes(report.filled_bytes)} of ${bytes(report.planned_bytes)}`,
  ] : "Nothing planned"),
  numberColumn("Action", edge => drainButton(edge, onChange)),
], edges, whenEmpty)

/** @param {Json[]} edges */
function regionTable(edges) {
  /** @type {Map<string, Json>} */
  const regions = new Map()
  for (const {region, state, report} of edges) {
    const sums = regions.get(region) ?? {region, edges: 0, up: 0, served_bytes: 0, missed_bytes: 0}
    sums.edges += 1
    sums.up += Number(state === "up")
    sums.served_bytes += report?.served_bytes ?? 0
    sums.missed_bytes += report?.missed_bytes ?? 0
    regions.set(region, sums)
  }
  return table("Regions", [
    column("Region", row => row.region),
    column("Edges up", ({up, edges}) => status(`${number(up)} of ${number(edges)}`, up < edges ? "warn" : "good")),
    numberColumn("Served", row => bytes(row.served_bytes)),
    numberColumn("Hit rate", row => percent(hitRate(row))),
  ], [...regions.values()].sort((a, b) => a.region.localeCompare(b.region, "en", {numeric: true})), "")
}

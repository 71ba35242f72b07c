// @ts-check
// The ring and its nodes.
import {h} from "../frame/dom.js"
import {field} from "../frame/forms.js"
import {removeNode} from "./actions.js"
import {hue, ringPicture} from "./charts.js"
import {bytes, microseconds, number, seconds, UNKNOWN} from "../staff/format.js"
import {Feed} from "../staff/live.js"
import {nodesFeed} from "./figures.js"
import {byMachine, hasMachines, machineList} from "./machines.js"
import {action, column, hint, numberColumn, panel, status, table} from "../staff/parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

/** More nodes than this get a filter. */
const MAX_UNFILTERED = 8
const MAX_LISTED = 100

/** @param {import("../staff/parts.js").Context} context @returns {import("../staff/parts.js").Screen} */
export function nodes({ring, redraw}) {
  const figures = nodesFeed(5)
  const machines = new Feed("/machines", 5)
  let filter = ""

  const filterField = () => field("Filter by address, datacenter, rack or status", "filter", {
    type: "search", required: false, "data-owned": true,
    oninput(/** @type {{target: HTMLInputElement}} */ event) {
      filter = event.target.value.trim().toLowerCase()
      redraw()
    },
  })

  /** Those that are down come first. @param {Json} report */
  function list(report) {
    const own = new Map(figures.value?.nodes.map((/** @type {Json} */ node) => [node.address, node]))
    /** @type {Json[]} */
    const rows = report.nodes.map((/** @type {Json} */ node, /** @type {number} */ index) =>
      ({...own.get(node.address) ?? {}, ...node, index, isLocal: node.host_id === report.host_id}))
    const shown = rows.filter(row => [row.address, row.datacenter, row.rack, row.status, row.state]
      .some(text => text.toLowerCase().includes(filter)))
    shown.sort((a, b) => Number(a.status === "up") - Number(b.status === "up")
      || a.datacenter.localeCompare(b.datacenter) || a.address.localeCompare(b.address, "en", {numeric: true}))
    return [
      rows.length > MAX_UNFILTERED && filterField(),
      table("All nodes", columns(() => ring.refresh()), shown.slice(0, MAX_LISTED), "No node matches."),
      shown.length > MAX_LISTED && hint(`${number(shown.length - MAX_LISTED)} more nodes. Use the filter to find one.`),
      hint("A round trip is the longest from that node. To decommission another node, open its console."),
    ]
  }

  const machinePanel = () => ring.value && hasMachines(ring.value.nodes)
    && panel("Machines", ring, report => machineList(report.nodes, machines.value, () => ring.refresh()))

  return {
    feeds: [figures, machines],
    draw: () => [panel("Token ring", ring, overview), machinePanel(), panel("Members", ring, list)],
  }
}

/** The console of another node, if its admin listener has the same port. @param {string} address */
export function consoleLink(address) {
  const host = address.includes(":") ? `[${address}]` : address
  return h("a.link", {href: `${location.protocol}//${host}:${location.port}${location.pathname}`}, address)
}

/** @param {Json} report */
function overview(report) {
  /** @type {Json[]} */
  const all = report.nodes
  const up = all.filter(node => node.status === "up")
  const facts = {
    Cluster: report.cluster,
    Datacenters: [...new Set(all.map(node => node.datacenter))].join(", "),
    ...hasMachines(all) && {Machines: number(byMachine(all).size)},
    "Data on the nodes that are up": bytes(up.reduce((sum, node) => sum + node.load_bytes, 0)),
    "Topology change": [report.movement ?? "None", ...report.waits].join(". "),
  }
  return h(".overview",
    h(".ring", ringPicture(all), h("p", h("b", `${up.length} of ${all.length}`), " nodes up")),
    h("dl.pairs", Object.entries(facts).map(([name, value]) => h("div", h("dt", name), h("dd", value)))))
}

/** @param {Json} node */
function nodeStatus(node) {
  if (node.status === "down") return status("Down", "bad")
  if (node.state !== "normal") return status(node.state === "joining" ? "Joining" : "Leaving", "warn")
  if (node.rows !== "whole") return status("Quarantined rows", "warn")
  return status("Up", "good")
}

/** @param {number | null} milliseconds */
function offset(milliseconds) {
  if (milliseconds === null) return UNKNOWN
  return `${["−", "", "+"][Math.sign(milliseconds) + 1]}${number(Math.abs(milliseconds))} ms`
}

/** @param {() => void} onChange */
const columns = onChange => [
  column("Node", node => [
    h("span.swatch", {"--hue": hue(node.index)}),
    node.isLocal || node.status === "down" ? node.address : consoleLink(node.address),
    node.isLocal && h("span.hint", " this node"),
  ]),
  column("Status", nodeStatus),
  column("Place", node => `${node.datacenter}, ${node.rack}`),
  numberColumn("Data", node => bytes(node.load_bytes)),
  numberColumn("Free disk", node => bytes(node.free_bytes)),
  numberColumn("Round trip", node => h("span", {title: node.farthest_peer}, microseconds(node.round_trip_us))),
  numberColumn("Clock", node => offset(node.clock_skew_ms)),
  numberColumn("Uptime", node => seconds(node.uptime_seconds)),
  column("Version", node => node.version ?? (node.status === "up" && node.problem || UNKNOWN)),
  numberColumn("Action", node => node.state === "normal" && (node.isLocal || node.status === "down")
    && action(node.isLocal ? "Decommission" : "Remove", node.address, () => removeNode(node, onChange))),
]

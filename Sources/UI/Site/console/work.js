// @ts-check
// Repairs, streams, backups, encodes and background jobs in one list.
import {h} from "../frame/dom.js"
import {backUp, change, repair} from "./actions.js"
import {number} from "../staff/format.js"
import {Feed} from "../staff/live.js"
import {nodesFeed} from "./figures.js"
import {action, bar, column, hint, numberColumn, panel, status, table, textColumn} from "../staff/parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

/** In the order of the list. @type {Record<string, import("../staff/parts.js").Tone>} */
const TONES = {failed: "bad", paused: "warn", running: "good", queued: "plain", done: "plain", idle: "plain"}

/** @param {import("../staff/parts.js").Context} context @returns {import("../staff/parts.js").Screen} */
export function work({ring, availability}) {
  const jobs = new Feed("/jobs", 3)
  const figures = nodesFeed(3)
  const refresh = () => jobs.refresh()

  /** This node's list, with the other nodes' repairs, compactions and streams. @param {Json} list */
  function draw(list) {
    const local = ring.value?.nodes.find((/** @type {Json} */ node) => node.host_id === ring.value?.host_id)?.address
    /** @type {Json[]} */
    const others = figures.value?.nodes.filter((/** @type {Json} */ node) => node.address !== local) ?? []
    /** @type {Json[]} */
    const all = [
      ...list.jobs.map((/** @type {Json} */ job) => ({...job, node: job.kind === "encode" ? "Cluster" : local})),
      // Every node reports the same change of the ring.
      ...others.flatMap(node => node.work.map((/** @type {Json} */ job) => ({...job, node: node.address})))
        .filter(job => job.name !== "ring"),
    ]
    const order = Object.keys(TONES)
    /** @param {Json} job */
    const isRoutine = job => job.kind === "background" && ["idle", "running"].includes(job.state)
    const notable = all.filter(job => !isRoutine(job)).sort((a, b) => order.indexOf(a.state) - order.indexOf(b.state))
    const routine = all.filter(isRoutine).sort((a, b) => b.is_pausable - a.is_pausable || a.name.localeCompare(b.name))
    return [
      h("p.alert", [...new Set(list.problems)].join(" ")),
      table("Jobs", columns(refresh), notable, "No repair, stream, backup or encode is under way. No job has failed."),
      h("details", {"data-key": "routine"}, h("summary", `${routine.length} background jobs that run as usual`),
        table("Background jobs", columns(refresh), routine, ""), hint("Pausing a job pauses it on all nodes.")),
    ]
  }

  const keyspaces = () => availability.value?.keyspaces.map((/** @type {Json} */ keyspace) => keyspace.name) ?? []
  return {
    feeds: [jobs, figures],
    actions: () => [
      action("Repair", "", () => repair(keyspaces(), refresh)),
      action("Back up", "", () => backUp(refresh)),
    ],
    draw: () => [panel("Current and recent jobs", jobs, draw)],
  }
}

/** @param {Json} job @param {() => void} onChange */
function pauseButton(job, onChange) {
  const path = `/jobs/${encodeURIComponent(job.name)}/pause`
  if (job.state === "paused") return action("Resume", job.name, () => change("DELETE", path, onChange))
  return action("Pause", job.name, () => change("PUT", path, onChange))
}

/** @param {() => void} onChange */
const columns = onChange => [
  column("Job", job => job.kind === "background" ? job.name : [job.kind, h("span.hint", ` ${job.name.slice(0, 8)}`)]),
  column("State", job => status(job.state, TONES[job.state] ?? "plain")),
  column("Node", job => job.node),
  column("Progress", job => job.total > 0 && [
    bar(`Progress of ${job.kind} ${job.name}`, job.done / job.total), ` ${number(job.done)} of ${number(job.total)}`,
  ]),
  textColumn("Detail", job => job.detail && h("bdi", job.detail)),
  numberColumn("Action", job => job.is_pausable && pauseButton(job, onChange)),
]

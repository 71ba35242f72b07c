// @ts-check
// What is wrong with the cluster, and the remedy for each. The worst comes first.
import {percent, seconds, some} from "../staff/format.js"
import {byMachine, hasMachines} from "./machines.js"

/** @typedef {import("../staff/api.js").Json} Json */
/** @typedef {{tone: "bad" | "warn", text: string, remedy: string, commands?: string[]}} Warning */

const MAX_CLOCK_SKEW_MILLISECONDS = 500
const MIN_FREE_BYTES = 2 ** 30
/** The default `gc_grace_seconds`. */
export const MAX_UNREPAIRED_SECONDS = 10 * 86_400

/** @param {Json} availability @param {Json | undefined} ring @returns {Warning[]} */
export function quorumWarnings(availability, ring) {
  /** @type {Json[]} */
  const lacking = availability.keyspaces.filter((/** @type {Json} */ keyspace) => keyspace.share_without_quorum > 0)
  /** @type {string[]} */
  const down = availability.down_nodes
  /** @type {Warning[]} */
  const warnings = []
  if (lacking.length) {
    const share = percent(Math.max(...lacking.map(keyspace => keyspace.share_without_quorum)))
    warnings.push({
      tone: "bad", text: `${some(lacking.map(keyspace => keyspace.name))}: up to ${share} of the data has no quorum.`,
      remedy: "Requests at QUORUM fail there. In the services’ keyspaces, so do sign-ins and billing.",
    })
  }
  const text = `${some(down)} ${down.length === 1 ? "is" : "are"} down.`
  if (down.length && lacking.length) {
    const remedy = "Start what is down. A node can be replaced only while the other replicas of its ranges are up."
    warnings.push({tone: "bad", text, remedy: `${remedy} If they are lost for good, follow the runbook.`})
  } else if (down.length) {
    warnings.push({
      tone: "bad", text,
      remedy: "Start the node again. If it is lost, remove it on the Nodes screen, or start a new node in its place:",
      commands: down.slice(0, 3).map(address => `marquee serve --config FILE --replace ${address}`),
      ...ring && deadMachineWarning(ring.nodes, down.length),
    })
  }
  return warnings
}

/** Names the machines instead, if only whole machines are down. @param {Json[]} nodes @param {number} down */
function deadMachineWarning(nodes, down) {
  const dead = [...byMachine(nodes).values()].filter(members => members.every(node => node.status === "down"))
  if (!hasMachines(nodes) || dead.flat().length !== down) return {}
  const racks = dead.map(members => members[0].rack)
  return {
    text: `${some(racks)} ${racks.length === 1 ? "is" : "are"} down, with ${down === 1 ? "1 node" : `${down} nodes`}.`,
    remedy: "Start the machine again. If it is lost, remove it on the Nodes screen, or start a new one in its place:",
    commands: racks.slice(0, 3).map(rack => `marquee host up --config FILE --replace ${rack}`),
  }
}

/** @param {Json} store @returns {Warning[]} */
export const storeWarnings = store => store.findings.map((/** @type {Json} */ finding) => ({
  tone: finding.is_failure ? "bad" : "warn", text: `External store: ${finding.text}.`,
    remedy: `Remedy: ${finding.remedy}.`,
}))

/** @param {Json} ring @returns {Warning[]} */
export function nodeWarnings(ring) {
  /** @type {[(node: Json) => boolean, Warning][]} */
  const rules = [
    [node => node.rows === "lost", {
      tone: "bad", text: "rows are quarantined, and no other node has them.",
      remedy: "Restore a backup. To continue without the rows instead, stop the node and run:",
      commands: ["marquee storage salvage --accept-loss --config FILE"],
    }],
    [node => node.clock_refused || Math.abs(node.clock_skew_ms) > MAX_CLOCK_SKEW_MILLISECONDS, {
      tone: "bad", text: "the clock differs from the others’.", remedy: "Synchronise the machine’s clock with NTP.",
    }],
    [node => node.rows === "rebuilding", {
      tone: "warn", text: "quarantined rows are being rebuilt.", remedy: "Keep all other nodes up until that ends.",
    }],
    [node => node.behind && node.status === "up", {
      tone: "warn", text: "missed writes are still to be delivered.",
      remedy: "Hinted handoff and repair deliver them. If this stays, run a repair from the Work screen.",
    }],
    [node => node.oldest_unrepaired_seconds > MAX_UNREPAIRED_SECONDS, {
      tone: "warn", text: `a range has not been repaired for over ${seconds(MAX_UNREPAIRED_SECONDS)}.`,
      remedy: "Its tombstones cannot be purged. Run a repair from the Work screen.",
    }],
  ]
  return rules.flatMap(([applies, warning]) => {
    const addresses = ring.nodes.filter(applies).map((/** @type {Json} */ node) => node.address)
    return addresses.length ? [{...warning, text: `${some(addresses)}: ${warning.text}`}] : []
  })
}

/** @param {Json} figures @returns {Warning[]} */
export function diskWarnings(figures) {
  /** @type {Json[]} */
  const full = figures.nodes.filter((/** @type {Json} */ node) => node.free_bytes < MIN_FREE_BYTES)
  if (!full.length) return []
  return [{
    tone: "bad", text: `${some(full.map(node => node.address))}: less than 1 GiB is free.`,
    remedy: "Enlarge the disk, add nodes, or clear snapshots. These hold on to files:",
    commands: ["marquee snapshot list"],
  }]
}

/** @param {Json} backup @returns {Warning[]} */
export function backupWarnings(backup) {
  if (!backup.target) {
    return [{
      tone: "warn", text: "Continuous backup is off.",
      remedy: "Set backup.target in each node’s configuration, and restart the nodes one at a time.",
    }]
  }
  return backup.problems.map((/** @type {string} */ problem) => ({
    tone: "bad", text: `Backup: ${problem}`, remedy: "Check the target:", commands: ["marquee backup verify"],
  }))
}

/** @param {Json} canary @returns {Warning[]} */
export function canaryWarnings(canary) {
  /** @type {Json[]} */
  const failing = canary.probes.filter((/** @type {Json} */ probe) => probe.state.startsWith("fails"))
  if (!failing.length) return []
  return [{
    tone: "bad", text: `The canary fails: ${some(failing.map(probe => probe.name))}.`,
    remedy: "Clients’ requests fail too. This shows each probe’s reason:", commands: ["marquee canary"],
  }]
}

/** @param {Json} list @returns {Warning[]} */
export function edgeWarnings(list) {
  /** @type {Json[]} */
  const lost = list.edges.filter((/** @type {Json} */ edge) => ["down", "unhealthy"].includes(edge.state))
  if (!lost.length) return []
  return [{
    tone: "warn", text: `Edges that cannot serve: ${some(lost.map(edge => edge.name))}.`,
    remedy: "Their players use other edges or the nodes. Restart each, and check it:", commands: ["marquee edge list"],
  }]
}

/** @param {Json} list @returns {Warning[]} */
export function jobWarnings(list) {
  return ["failed", "paused"].flatMap(state => {
    /** @type {Json[]} */
    const jobs = list.jobs.filter((/** @type {Json} */ job) => job.state === state)
    const names = [...new Set(jobs.map(job => job.kind === "background" ? job.name : job.kind))]
    const remedy = state === "failed" ? "The Work screen says why." : "Resume it on the Work screen."
    return names.length ? [{tone: "warn", text: `Work that is marked ${state}: ${some(names)}.`, remedy}] : []
  })
}

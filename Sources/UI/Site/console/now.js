// @ts-check
// The first screen: whether the cluster is safe, and what to do if it is not.
import {h} from "../frame/dom.js"
import {lineChart, percentile, total} from "./charts.js"
import {microseconds, number, percent, seconds, some, timeOfDay, UNKNOWN} from "../staff/format.js"
import {Feed} from "../staff/live.js"
import {figuresFeed} from "./figures.js"
import {hint, panel, status, tile} from "../staff/parts.js"
import * as warnings from "./warnings.js"

/** @typedef {import("../staff/api.js").Json} Json */

/** @param {import("../staff/parts.js").Context} context @returns {import("../staff/parts.js").Screen} */
export function now({ring, availability, store}) {
  const backup = new Feed("/backup", 10)
  const canary = new Feed("/canary", 5)
  const figures = figuresFeed(10)
  const edges = new Feed("/edges", 10)
  const jobs = new Feed("/jobs", 10)

  const allWarnings = () => [
    store.value && warnings.storeWarnings(store.value),
    availability.value && warnings.quorumWarnings(availability.value, ring.value),
    ring.value && warnings.nodeWarnings(ring.value),
    figures.value && warnings.diskWarnings(figures.value),
    canary.value && warnings.canaryWarnings(canary.value),
    backup.value && !store.value?.is_external && warnings.backupWarnings(backup.value),
    edges.value && warnings.edgeWarnings(edges.value),
    jobs.value && warnings.jobWarnings(jobs.value),
  ].flatMap(list => list || [])

  return {
    feeds: [backup, canary, figures, edges, jobs],
    draw: () => [
      h("dl.tiles", store.value?.is_external ? externalTile(store.value)
        : [quorumTiles(availability.value), repairTile(ring.value), backupTile(backup)], canaryTile(canary)),
      panel("Warnings", availability, () => warningList(allWarnings())),
      h(".columns", panel("Requests per second", figures, rates),
        panel("Latency, 99th percentile", figures, latencies)),
    ],
  }
}

/** @param {Json} store */
function externalTile({nodes, datacenter, findings}) {
  const up = nodes.filter((/** @type {Json} */ node) => node.is_up).length
  const tone = findings.length ? "warn" : "good"
  const hasFailed = findings.some((/** @type {Json} */ finding) => finding.is_failure)
  return tile("External store", `${up} of ${nodes.length}`, hasFailed
    ? "bad" : tone, `Nodes up in ${datacenter ?? "it"}.`)
}

/** @param {Json | undefined} availability */
function quorumTiles(availability) {
  const labels = ["Can a node be lost?", "Data without a quorum"]
  if (!availability) return labels.map(label => tile(label, UNKNOWN, "plain", ""))
  /** @type {Json[]} */
  const keyspaces = availability.keyspaces
  const share = Math.max(0, ...keyspaces.map(keyspace => keyspace.share_without_quorum))
  const needed = keyspaces.filter(keyspace => keyspace.needed_nodes.length)
  const addresses = [...new Set(needed.flatMap(keyspace => keyspace.needed_nodes))]
  const down = availability.down_nodes.length
  const nodes = down ? `${down} ${down === 1 ? "node is" : "nodes are"} down.` : "All nodes are up."
  let loss = tile(labels[0], "Yes", "good", "Every range would keep its quorum.")
  if (needed.length) {
    const names = some(needed.map(keyspace => keyspace.name))
    loss = tile(labels[0], "No", "warn", `A quorum of ${names} needs ${some(addresses)}.`)
  }
  if (share > 0) loss = tile(labels[0], "No", "bad", "Too many are down already.")
  return [loss, tile(labels[1], share ? percent(share) : "None", share ? "bad" : "good", nodes)]
}

/** @param {Json | undefined} ring */
function repairTile(ring) {
  const label = "Oldest unrepaired range"
  /** @type {number[]} */
  const ages = (ring?.nodes ?? []).flatMap((/** @type {Json} */ node) => node.oldest_unrepaired_seconds ?? [])
  if (!ages.length) return tile(label, UNKNOWN, "plain", "No node has reported a repair yet.")
  const age = Math.max(...ages)
  return tile(label, seconds(age), age > warnings.MAX_UNREPAIRED_SECONDS ? "warn" : "good", "Since its last repair.")
}

/** @param {Feed} feed */
function backupTile({value, failure}) {
  const label = "Newest restorable second"
  if (!value) return tile(label, UNKNOWN, "plain", failure?.message ?? "")
  if (!value.target) return tile(label, "None", "warn", "Continuous backup is off.")
  if (!value.restorable_ms) return tile(label, "None yet", "warn", "The first backup has not finished.")
  const age = seconds(Math.max(0, Math.round((Date.now() - value.restorable_ms) / 1000)))
  return tile(label, timeOfDay(value.restorable_ms), value.problems.length ? "bad" : "good", `${age} ago.`)
}

/** @param {Feed} feed */
function canaryTile({value, failure}) {
  const label = "Canary’s error budget"
  if (failure?.status === 404) return tile(label, UNKNOWN, "plain", "The canary is off on this node.")
  /** @type {Json[]} */
  const probes = value?.probes.filter((/** @type {Json} */ probe) => probe.count > 0) ?? []
  if (!probes.length) return tile(label, UNKNOWN, "plain", failure?.message ?? "The canary has not run on this node.")
  const worst = probes.reduce((a, b) => b.budget_left < a.budget_left ? b : a)
  const isGood = worst.budget_left > 0 && !probes.some(probe => probe.state.startsWith("fails"))
  const note = `Failures left for its worst probe, ${worst.name}.`
  return tile(label, number(Math.max(0, worst.budget_left)), isGood ? "good" : "bad", note)
}

/** @param {import("./warnings.js").Warning[]} all */
function warningList(all) {
  if (!all.length) return hint("Nothing needs attention.")
  return h("ul.lines.warnings", all.map(warning => h("li", h(".text",
    status(warning.text, warning.tone), hint(warning.remedy), warning.commands?.map(command => h("code", command))))))
}

/** @param {Json} figures @param {Record<string, (sample: Json) => number | undefined>} lines
 * @param {(value?: number) => string} format */
function chart(figures, lines, format) {
  const series = Object.entries(lines).map(([name, value]) => ({name, values: figures.samples.map(value)}))
  return lineChart(figures.samples.map((/** @type {Json} */ sample) => sample.start_ms), series, format)
}

/** @param {Json} figures */
const rates = figures => chart(figures, {
  Reads: sample => total(sample.reads) / figures.sample_seconds,
  Writes: sample => total(sample.writes) / figures.sample_seconds,
  Failures: sample => sample.failures / figures.sample_seconds,
}, number)

/** @param {Json} figures */
const latencies = figures => chart(figures, {
  Reads: sample => percentile(sample.reads, 0.99),
  Writes: sample => percentile(sample.writes, 0.99),
}, microseconds)

// @ts-check
// What an operator can start. Each dialog shows a dry run first, and the node's own refusal if there is one.
import {fill, h, pause} from "../frame/dom.js"
import {dialog, field, form, select} from "../frame/forms.js"
import {notice} from "../frame/notice.js"
import {ask, describe, Refusal} from "../staff/api.js"
import {number, some} from "../staff/format.js"
import {bar} from "../staff/parts.js"

/** @typedef {import("../staff/api.js").Json} Json */
/** @typedef {{text: string, run: () => Promise<unknown>}} Plan What would happen, and the change itself. */

/** A change that is undone as easily, and so has no dry run.
 * @param {string} method @param {string} path @param {() => void} onChange */
export async function change(method, path, onChange) {
  await ask(method, path).catch(error => notice(error.message))
  onChange()
}

/**
 * @param {{heading: string, fields?: unknown[], verb: string, done: string, isDanger?: boolean}} words
 * @param {(values: Json, progress: HTMLElement) => Promise<Plan>} dryRun
 * @param {() => void} onChange
 */
function confirmed({heading, fields = [], verb, done, isDanger = false}, dryRun, onChange) {
  const progress = h("div")
  const first = form([fields, progress], "Dry run", async (/** @type {Json} */ values) => {
    const plan = await dryRun(values, progress).finally(() => fill(progress))
    const second = form(h("p", {tabindex: -1}, plan.text), verb, async () => {
      await plan.run().catch(error => {
        if (error.status === 0) error.message += " It may have started all the same: check the Work screen first."
        if (!sheet.open) notice(`${heading}: ${error.message}`)
        throw error
      })
      sheet.close()
      notice(done)
      onChange()
    }, {isDanger, describe})
    first.replaceWith(second)
    second.querySelector("p").focus()
  }, {describe})
  const sheet = dialog("sheet", heading, first)
  if (!fields.length) first.requestSubmit()
}

/** Compares the replicas, and returns the last report. Closing the dialog ends the wait, not the comparison.
 * @param {Json} request @param {HTMLElement} progress */
async function compare(request, progress) {
  let job = await ask("POST", "/repairs", {...request, dry_run: true})
  while (!job.is_done && progress.isConnected) {
    fill(progress, bar("Progress of the dry run", job.ranges_done / job.ranges))
    await pause(300)
    job = await ask("GET", `/repairs/${job.id}`)
  }
  return job
}

/** @param {string[]} keyspaces @param {() => void} onChange */
export function repair(keyspaces, onChange) {
  const options = [["", "All keyspaces"], ...keyspaces.map(name => [name, name])]
  const fields = [select("Keyspace", "keyspace", options, "")]
  const words = {heading: "Repair", fields, verb: "Start the repair", done: "The repair has started."}
  confirmed(words, async (values, progress) => {
    const request = values.keyspace ? values : {}
    const job = await compare(request, progress)
    const reasons = [...new Set(job.failures.map((/** @type {Json} */ failure) => failure.why))]
    const failures = reasons.length ? ` Some ranges cannot be repaired now: ${some(reasons)}.` : ""
    return {
      text: `${number(job.rows_differing)} of ${number(job.rows_compared)} rows differ between replicas.${failures}`,
      run: () => ask("POST", "/repairs", request),
    }
  }, onChange)
}

/** @param {() => void} onChange */
export function backUp(onChange) {
  const optional = {required: false, placeholder: "backup.target"}
  const fields = [field("A folder on this node, or an S3 URL", "target", optional)]
  const words = {heading: "Back up", fields, verb: "Start the backup", done: "The backup has started."}
  confirmed(words, async values => {
    const target = values.target.trim() || (await ask("GET", "/backup")).target
    if (!target) throw new Refusal(400, "Enter a target, since backup.target is not set.")
    if (!/^(\/|s3:\/\/)/.test(target)) throw new Refusal(400, "A target begins with / or with s3://.")
    /** @type {string[]} */
    const down = (await ask("GET", "/availability")).down_nodes
    const risk = down.length ? ` It may fail while ${some(down)} cannot be reached.` : ""
    return {
      text: `All tables and published media would be copied to ${target}, apart from what is there already.${risk}`,
      run: () => ask("POST", "/backup-jobs", {action: "create", target}),
    }
  }, onChange)
}

/** @param {string} name @param {() => void} onChange */
export function drainEdge(name, onChange) {
  confirmed({heading: `Drain ${name}`, verb: "Drain the edge", done: `${name} is draining.`}, async () => {
    /** @type {Json[]} */
    const edges = (await ask("GET", "/edges")).edges
    const others = edges.filter(edge => edge.name !== name && edge.state === "up").map(edge => edge.name)
    const rest = others.length ? `Still up: ${some(others)}.` : "No other edge is up: the nodes would serve all media."
    return {
      text: `Players would be steered away from ${name}. ${rest}`,
      run: () => ask("PUT", `/edges/${encodeURIComponent(name)}/drain`),
    }
  }, onChange)
}

/** Decommissions this node, or removes a dead one. @param {Json} node @param {() => void} onChange */
export function removeNode(node, onChange) {
  const verb = node.isLocal ? "Decommission" : "Remove"
  const heading = `${verb} ${node.address}`
  confirmed({heading, verb: `${verb} the node`, done: "Streaming has started.", isDanger: true}, async () => {
    await ask("GET", `/members/${node.host_id}`)
    const end = node.isLocal ? "Then it stops, and this console with it." : "It cannot rejoin with its old data."
    return {
      text: `${node.address} can leave. The other nodes would take over its ranges and stream their rows. ${end}`,
      run: () => ask("DELETE", `/members/${node.host_id}`),
    }
  }, onChange)
}

/** Removes all nodes of a dead machine. @param {Json} node One of them. @param {() => void} onChange */
export function removeMachine(node, onChange) {
  const path = `/members/rack-of-${node.host_id}`
  const done = "Streaming has started."
  confirmed({heading: `Remove ${node.rack}`, verb: "Remove the machine", done, isDanger: true}, async () => {
    await ask("GET", path)
    return {
      text: `The nodes of ${node.rack} can leave together. The others would take over their ranges and stream their`
        + " rows. They cannot rejoin with their old data.",
      run: () => ask("DELETE", path),
    }
  }, onChange)
}

// @ts-check
// The cluster's machines, which it knows as racks.
import {removeMachine} from "./actions.js"
import {bytes, UNKNOWN} from "../staff/format.js"
import {action, column, hint, numberColumn, status, table, textColumn} from "../staff/parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

/** @param {Json} node */
const machineKey = node => JSON.stringify([node.datacenter, node.rack])

/** The nodes of each machine. @param {Json[]} nodes */
export function byMachine(nodes) {
  /** @type {Map<string, Json[]>} */
  const groups = new Map()
  for (const node of nodes) {
    const key = machineKey(node)
    groups.set(key, [...groups.get(key) ?? [], node])
  }
  return groups
}

/** Whether racks stand for machines with several nodes. One rack for a whole datacenter says nothing about machines.
 * @param {Json[]} nodes */
export function hasMachines(nodes) {
  const count = byMachine(nodes).size
  return count < nodes.length && count > new Set(nodes.map(node => node.datacenter)).size
}

/** Those with nodes down come first.
 * @param {Json[]} nodes @param {Json | undefined} report From /machines. @param {() => void} onChange */
export function machineList(nodes, report, onChange) {
  const obstacles = new Map(report?.machines.map((/** @type {Json} */ line) => [machineKey(line), line.obstacles]))
  const rows = [...byMachine(nodes)].map(([key, members]) => ({
    members, rack: members[0].rack, datacenter: members[0].datacenter, obstacles: obstacles.get(key),
    down: members.filter(node => node.status === "down").length,
  }))
  rows.sort((a, b) => b.down - a.down || a.datacenter.localeCompare(b.datacenter)
    || a.rack.localeCompare(b.rack, "en", {numeric: true}))
  return [
    table("All machines", columns(onChange), rows, "There are none."),
    hint("A machine is a rack. Stop one at a time, and only while that is safe."),
  ]
}

/** @param {Json} machine */
function machineStatus({members, down}) {
  if (down) return status(down === members.length ? "Down" : `${down} down`, "bad")
  const moving = members.find((/** @type {Json} */ node) => node.state !== "normal")
  if (moving) return status(moving.state === "joining" ? "Joining" : "Leaving", "warn")
  return status("Up", "good")
}

/** @param {Json} machine */
function stopAdvice({obstacles, members, down}) {
  if (!obstacles || down === members.length) return UNKNOWN
  return obstacles.length ? `No: ${obstacles[0]}` : "Yes"
}

/** @param {Json} machine */
const load = ({members}) =>
  members.reduce((/** @type {number} */ sum, /** @type {Json} */ node) => sum + node.load_bytes, 0)

/** @param {Json} machine */
const isRemovable = ({members}) =>
  members.every((/** @type {Json} */ node) => node.status === "down" && node.state === "normal")

/** @param {() => void} onChange */
const columns = onChange => [
  column("Machine", machine => machine.rack),
  column("Status", machineStatus),
  column("Datacenter", machine => machine.datacenter),
  numberColumn("Nodes", machine => machine.members.length),
  numberColumn("Data", machine => bytes(load(machine))),
  textColumn("Safe to stop", stopAdvice),
  numberColumn("Action", machine => isRemovable(machine)
    && action("Remove", machine.rack, () => removeMachine(machine.members[0], onChange))),
]

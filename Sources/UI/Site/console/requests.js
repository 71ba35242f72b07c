// @ts-check
// Where the store's time and space go.
import {h} from "../frame/dom.js"
import {waterfall} from "./charts.js"
import {bytes, microseconds, number} from "../staff/format.js"
import {Feed} from "../staff/live.js"
import {column, hint, numberColumn, panel, table, textColumn} from "../staff/parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

const MAX_ROWS = 10

/** @param {import("../staff/parts.js").Context} context @returns {import("../staff/parts.js").Screen} */
export function requests({ring}) {
  const figures = new Feed(`/figures?statements=true&since_ms=${Number.MAX_SAFE_INTEGER}`, 10)
  const partitions = new Feed("/partitions", 10)
  const slow = new Feed("/slow", 10)
  return {
    feeds: [figures, partitions, slow],
    draw: () => [
      panel("Statements by total time", figures, statements),
      h(".columns", panel("Tables on this node", ring, tables), panel("Hot partitions", partitions, hotPartitions)),
      panel("Slow requests", slow, slowRequests),
    ],
  }
}

const STATEMENT_COLUMNS = [
  textColumn("Statement", row => h("code", row.statement)),
  numberColumn("Total", row => microseconds(row.total_us)),
  numberColumn("Runs", row => number(row.count)),
  numberColumn("Mean", row => microseconds(row.total_us / row.count)),
  numberColumn("Failures", row => number(row.failures)),
]

/** @param {Json} figures */
function statements(figures) {
  const rest = figures.statements.slice(MAX_ROWS)
  return [
    hint("All nodes, since each started. Values are left out."),
    table("Statements", STATEMENT_COLUMNS, figures.statements.slice(0, MAX_ROWS), "No statement has run yet."),
    rest.length > 0 && h("details", h("summary", `${rest.length} more statements`),
      table("More statements", STATEMENT_COLUMNS, rest, "")),
  ]
}

/** Those whose reads meet tombstones come first, then the largest. @param {Json} ring */
function tables(ring) {
  /** @type {Json[]} */
  const rows = [...ring.tables]
  /** @param {Json} row */
  const tombstones = row => row.tombstones_per_read >= 100 ? row.tombstones_per_read : 0
  rows.sort((a, b) => tombstones(b) - tombstones(a) || b.size_bytes - a.size_bytes)
  return table("Tables", [
    textColumn("Table", row => row.table),
    numberColumn("Size", row => bytes(row.size_bytes)),
    numberColumn("Dead", row => bytes(row.dead_bytes)),
    numberColumn("Tombstones per read", row => number(row.tombstones_per_read)),
  ], rows.slice(0, MAX_ROWS), "There are no tables yet.")
}

/** @param {Json} report */
const hotPartitions = report => [
  table("Partitions", [
    column("Table", row => `${row.keyspace}.${row.table}`),
    column("Key", row => h("bdi.clipped", {title: row.key.join(", ")}, row.key.join(", "))),
    numberColumn("Requests", row => number(row.requests)),
  ], report.busiest.slice(0, MAX_ROWS), "No request has been sampled yet."),
  hint("Estimated from one in 16 of the requests that this node coordinates."),
]

/** @param {Json} report */
function slowRequests(report) {
  /** @param {Json} request */
  const key = request => `${request.ended_at} ${request.microseconds}`
  /** @type {Json[]} */
  const chosen = [...report.slowest.slice(0, MAX_ROWS / 2), ...report.slowest_traced.slice(0, MAX_ROWS / 2)]
  const all = [...new Map(chosen.map(request => [key(request), request])).values()]
  if (!all.length) return hint("No request has taken 10 ms or been traced in the last hour.")
  return [
    h("div", all.map(request => h("details.request", {"data-key": key(request)},
      h("summary", h("b", microseconds(request.microseconds)), " ", h("code", request.statement),
        request.trace && h("span.hint", " traced")),
      hint(`Outcome: ${request.outcome}. Ended at ${request.ended_at}.`),
      request.role && hint(`Sent by ${request.role} from ${request.address}.`),
      request.trace && waterfall(request.trace, request.microseconds)))),
    hint("The slowest of the last hour on this node, and the slowest of the one in 256 that it traces."),
  ]
}

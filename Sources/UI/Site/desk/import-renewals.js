// @ts-check
// What imported customers will next be charged, and when.
import {fill, h} from "../frame/dom.js"
import {field} from "../frame/forms.js"
import {column, hint, numberColumn, table} from "../staff/parts.js"
import {counted, section} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

const SHOWN = 50
const TERMS = [column("Plan", row => row.plan), column("Amount with tax", row => `${row.amount} a ${row.interval}`)]

/** @param {Json} report */
export function renewalPanel({renewals, ending}) {
  const soonestFirst = [...renewals].sort((a, b) => a.day.localeCompare(b.day))
  const customers = h(".stack")
  /** @param {string} search */
  function show(search) {
    const found = soonestFirst.filter(row => row.email.toLowerCase().includes(search.trim().toLowerCase()))
    return fill(customers, table("Next charges by customer", [
      column("Email address", row => h("span.clipped", row.email)), ...TERMS, column("Day", row => row.day),
    ], found.slice(0, SHOWN), "No customer matches."),
    found.length > SHOWN && hint(`These are the first ${SHOWN} of ${counted(found.length, "charge")}.`))
  }
  return section("Next charges",
    h("p", `${counted(renewals.length, "subscription")} will renew, and ${ending} will end.`),
    renewals.length > SHOWN && [
      table("Next charges by price", [
        ...TERMS, column("Days", row => `${row.day} to ${row.lastDay}`), numberColumn("Customers", row => row.count),
      ], byPrice(soonestFirst), ""),
      field("Find a customer", "search",
        {required: false, oninput: (/** @type {Json} */ event) => show(event.target.value)}),
    ], renewals.length > 0 && show(""))
}

/** @param {Json[]} soonestFirst */
function byPrice(soonestFirst) {
  const groups = new Map()
  for (const row of soonestFirst) {
    const key = `${row.plan} ${row.amount}`
    const group = groups.get(key) ?? {...row, count: 0}
    groups.set(key, {...group, count: group.count + 1, lastDay: row.day})
  }
  return [...groups.values()]
}

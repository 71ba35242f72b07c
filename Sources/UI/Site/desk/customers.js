// @ts-check
// The list of customers, and its export. Each request is audited, so nothing is polled.
import {fill, h} from "../frame/dom.js"
import {field, form} from "../frame/forms.js"
import {ask, describe, may} from "../staff/api.js"
import {column, hint, table} from "../staff/parts.js"
import {badge, button, capitalized, counted, loaded, moment, page, query, section} from "./parts.js"
import {chooseAccount} from "./support.js"

/** @typedef {import("../staff/api.js").Json} Json */

const PAGE_CUSTOMERS = 50
const COLUMNS = [
  column("Email address", ({email}) => h("a.link.clipped", {
    href: "/desk", title: email, onclick: () => chooseAccount(email),
  }, email)),
  column("Plan", customer => h("bdi.clipped", customer.plan_name ?? capitalized(customer.plan ?? "none"))),
  column("Status", customer => customer.status && badge(customer.status)),
  column("Paid until", customer => customer.paid_until),
  column("Country", customer => customer.country),
  column("Created", customer => customer.created_at_ms && moment(customer.created_at_ms)),
]

/** @param {AbortSignal} signal */
export function customersScreen(signal) {
  const importLink = may("operations") && h("a.button.small", {href: "/desk/customer-import"}, "Import")
  if (!may("support")) return page("Customers", importLink, hint("The list of customers needs the role support."))
  const list = h("div")
  const progress = h("span.hint", {role: "status"})
  let search = ""

  /** @param {string[]} cursors Those of the pages up to this one. @returns {unknown} */
  const show = cursors => fill(list, loaded(async () => {
    const {customers, next} = await find(search, cursors.at(-1), signal)
    return [
      table("Customers", COLUMNS, customers, search ? "No customer matches." : "There are no customers yet."),
      h(".actions", cursors.length > 0 && button("Previous", "page", () => show(cursors.slice(0, -1))),
        next && button("Next", "page", () => show([...cursors, next]))),
    ]
  }))
  const finder = form(
    field("Part of an email address, or an account’s ID", "search", {required: false, autocomplete: "off"}), "Search",
    (/** @type {Json} */ values) => {
      search = values.search.trim()
      show([])
    }, {describe})
  show([])
  const exportButton = button("Export CSV", "", () => exportAll(search, progress, signal))
  return page("Customers", [progress, exportButton, importLink], h("section.panel.finder", finder),
    section("Accounts", list))
}

/** @param {string} search @param {string | undefined} cursor @param {AbortSignal} signal */
async function find(search, cursor, signal) {
  /** @type {Json[]} */
  const customers = []
  do {
    const limit = PAGE_CUSTOMERS - customers.length
    const found = await ask("GET", `/customers?${query({search, cursor, limit})}`, undefined, {signal, seconds: 20})
    customers.push(...found.customers)
    cursor = found.next_cursor
  } while (cursor && customers.length < PAGE_CUSTOMERS)
  return {customers: customers.sort((a, b) => a.email.localeCompare(b.email)), next: cursor}
}

/** @param {string} search @param {HTMLElement} progress @param {AbortSignal} signal */
async function exportAll(search, progress, signal) {
  const parts = []
  let count = 0
  let cursor = ""
  do {
    const found = await ask("GET", `/customers/export?${query({search, cursor})}`, undefined, {signal, seconds: 20})
    parts.push(found.csv)
    count += found.count
    cursor = found.next_cursor
    fill(progress, `${counted(count, "customer")} ${cursor ? "read" : "exported"}`)
  } while (cursor)
  const href = URL.createObjectURL(new Blob(parts, {type: "text/csv"}))
  h("a", {href, download: "customers.csv"}).click()
  setTimeout(() => URL.revokeObjectURL(href), 60_000)
}

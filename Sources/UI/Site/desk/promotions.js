// @ts-check
// Promotion codes. Support lists and ends them, and operators add and limit them.
import {fill, h} from "../frame/dom.js"
import {field} from "../frame/forms.js"
import {notice} from "../frame/notice.js"
import {ask, may, unlessMissing} from "../staff/api.js"
import {column, hint, numberColumn, table} from "../staff/parts.js"
import {badge, button, counted, loaded, page, path, prompt, section} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

const ROUTE = "/billing/promotions"

export function promotionsScreen() {
  const content = h("div")
  /** @returns {HTMLElement} */
  const show = () => fill(content, loaded(async () => {
    if (!may("support")) return hint("The list of promotions needs the role support.")
    const found = await ask("GET", ROUTE, undefined, {seconds: 20}).catch(unlessMissing)
    return found ? list(found.promotions, show) : hint("Billing is off.")
  }))
  const add = may("operations") && button("Add a promotion", "", () => edit({}, show))
  return page("Promotions", add, section("Codes", show()))
}

/** @param {Json} promotion */
function state({is_ended, until, uses, max_uses}) {
  if (is_ended) return "ended"
  if (until && Date.parse(until) <= Date.now()) return "expired"
  return max_uses && uses >= max_uses ? "used up" : "active"
}

/** @param {Json[]} promotions @param {() => void} refresh */
const list = (promotions, refresh) => table("All promotions", [
  column("Code", row => h("code", row.code)), column("State", row => badge(state(row))),
  column("Discount", row => `${row.percent}% for ${counted(row.months, "month")}`),
  column("Uses", row => row.max_uses ? `${row.uses} of ${row.max_uses}` : "No limit"),
  column("Refused from", row => row.until),
  numberColumn("Action", row => !row.is_ended && h(".actions.unbroken",
    may("operations") && button("Limit", row.code, () => edit(row, refresh)),
    button("End", row.code, () => end(row.code, refresh)))),
], promotions, "There are no promotions yet.")

/** @param {Json} promotion Empty for a new one. @param {() => void} refresh */
function edit({code, percent, months, until, max_uses}, refresh) {
  const count = {type: "number", min: 1}
  prompt(code ? `Limit ${code}` : "New promotion", [
    !code && [field("Code", "code", {maxlength: 32}),
      h(".pair", field("Percent off", "percent", {...count, max: 100}),
        field("Months", "months", {...count, max: 36}))],
    h(".pair", field("Most uses", "max_uses", {...count, value: max_uses, required: Boolean(max_uses)}),
      field("Refused from", "until", {type: "date", value: until, required: Boolean(until)})),
    hint("Uses are counted only once there is a limit. A limit can be changed, but not removed."),
  ], "Save", async values => {
    await ask("POST", ROUTE, {
      code: code ?? values.code.trim(), percent: percent ?? Number(values.percent),
      months: months ?? Number(values.months), max_uses: Number(values.max_uses) || undefined,
      until: values.until || undefined,
    })
    notice("Saved.")
    refresh()
  })
}

/** @param {string} code @param {() => void} refresh */
const end = (code, refresh) => prompt(`End ${code}`,
  h("p", "The code can never be used again. Customers who have used it keep their discount."), "End the promotion",
  () => ask("DELETE", ROUTE + path`/${code}`).then(refresh), {isDanger: true})

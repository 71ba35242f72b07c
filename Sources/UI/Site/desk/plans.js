// @ts-check
// The operator's plans and prices. Edits gather in a draft, which is published as one version of the price book.
import {fill, h, said} from "../frame/dom.js"
import {field} from "../frame/forms.js"
import {notice} from "../frame/notice.js"
import {ask, unlessMissing} from "../staff/api.js"
import {column, hint, numberColumn, status, table, textColumn} from "../staff/parts.js"
import {button, capitalized, counted, loaded, page, prompt, section} from "./parts.js"
import {editMarket, editPlan, editSeller, INTERVALS, RESOLUTIONS, taxRate} from "./plan-forms.js"
import {marketName, PriceBook} from "./price-book.js"

/** @typedef {import("../staff/api.js").Json} Json */

const ROUTE = "/billing/prices"

/** It outlasts a visit to another screen. @type {PriceBook | undefined} */
let draft

addEventListener("beforeunload", event => draft?.isChanged && event.preventDefault())

export function plansScreen() {
  const content = h(".stack")

  async function reload() {
    const listing = await ask("GET", ROUTE).catch(unlessMissing)
    draft = listing && new PriceBook(listing)
    return draw()
  }

  function draw() {
    const book = draft
    if (!book) return fill(content, hint("Billing is off. To sell plans, set billing.provider on every node."))
    const focused = document.activeElement?.getAttribute("data-key")
    fill(content, hint(introduction(book)), schedulePanel(book, reload), planPanel(book, draw), sellerPanel(book, draw),
      pricePanel(book, draw), h(".save-bar", {hidden: !book.isChanged}, h("p.text", "These changes are not published."),
        button("Discard", "", reload), button("Publish…", "", () => publish(book, reload), {isPrimary: true})))
    if (focused) content.querySelector(`[data-key="${CSS.escape(focused)}"]`)?.focus()
    return content
  }

  return page("Plans and prices", null, loaded(() => draft?.isChanged ? Promise.resolve(draw()) : reload()))
}

/** @param {PriceBook} book */
function introduction(book) {
  if (book.isAhead) return `None of your prices is in effect yet. These are scheduled for ${book.current?.from}.`
  if (book.current) return `These prices apply from ${book.current.from}.`
  const meanwhile = book.listing.has_example ? "the test provider sells three example plans" : "nobody can subscribe"
  return `Add your plans, a seller and prices, then publish them. Until then, ${meanwhile}.`
}

/** @param {(row: Json) => unknown} buttons */
const actions = buttons => numberColumn("Action", row => h(".actions.unbroken", buttons(row)))

/** @param {PriceBook} book @param {() => void} draw */
function planPanel(book, draw) {
  /** @param {Json} plan */
  function state(plan) {
    if (plan.is_retired) return status("Retired", "plain")
    if (!book.hasPrice(plan)) return status("Needs a price", "warn")
    return book.isPublished(plan.id) ? status("On sale", "good") : status("Not published", "plain")
  }
  /** @param {Json} plan */
  function moveUp(plan) {
    const index = book.plans.indexOf(plan)
    book.plans.splice(index - 1, 2, plan, book.plans[index - 1])
    draw()
  }
  /** @param {Json} plan */
  function remove(plan) {
    book.removePlan(plan)
    draw()
  }
  return section("Plans", table("All plans", [
    textColumn("Name", plan => said(plan.name)), column("Billing", plan => INTERVALS[plan.interval]),
    column("State", state), numberColumn("Streams", plan => plan.max_streams),
    numberColumn("Downloads", plan => plan.max_downloads), column("Resolution", plan => RESOLUTIONS[plan.max_lines]),
    column("Tier", plan => capitalized(plan.tier)),
    actions(plan => [
      plan !== book.plans[0] && button("Move up", plan.name, () => moveUp(plan)),
      (plan.is_retired || !book.isPublished(plan.id)) && button("Remove", plan.name, () => remove(plan)),
      button("Edit", plan.name, () => editPlan(book, plan, draw)),
    ]),
  ], book.plans, "You can sell up to ten plans: monthly, yearly or free."),
  h(".actions", button("Add a plan", "", () => editPlan(book, undefined, draw))))
}

/** @param {PriceBook} book @param {() => void} draw */
function sellerPanel(book, draw) {
  /** @param {string} id */
  function remove(id) {
    delete book.sellers[id]
    draw()
  }
  return section("Sellers", table("All sellers", [
    textColumn("Name", seller => said(seller.name)), textColumn("Address", seller => said(seller.address)),
    column("Tax ID", seller => seller.tax_id), column("Invoice prefix", seller => seller.id),
    actions(({id, name}) => [
      !book.markets.some(market => market.seller === id) && button("Remove", name, () => remove(id)),
      button("Edit", name, () => editSeller(book, id, draw)),
    ]),
  ], Object.entries(book.sellers).map(([id, seller]) => ({id, ...seller})), "The company that your invoices name."),
  h(".actions", button("Add a seller", "", () => editSeller(book, undefined, draw))))
}

/** @param {PriceBook} book @param {() => void} draw */
function pricePanel(book, draw) {
  /** @param {Json} market */
  function remove(market) {
    book.markets = book.markets.filter(other => other !== market)
    draw()
  }
  /** @param {Json} tax */
  const taxText = tax => `${tax.name} ${taxRate(tax)}% ${tax.is_included ? "included" : "added"}`
  return section("Prices", table("All prices", [
    textColumn("Countries", marketName), column("Currency", market => market.currency),
    ...book.plans.map(plan => numberColumn(plan.name, market => book.priceText(plan, market) || "Not sold")),
    column("Tax", market => market.tax ? taxText(market.tax) : "None"),
    column("Trial", market => market.trial_days ? counted(market.trial_days, "day") : "None"),
    actions(market => [
      button("Remove", marketName(market), () => remove(market)),
      button("Edit", marketName(market), () => editMarket(book, market, draw)),
    ]),
  ], book.markets, "Plans are sold only in countries that have prices."),
  h(".actions", button("Add prices", "", () => editMarket(book, undefined, draw))))
}

/** @param {PriceBook} book @param {() => Promise<unknown>} reload */
function schedulePanel(book, reload) {
  /** @param {string} day */
  const withdraw = day => prompt(`Withdraw the prices of ${day}`,
    h("p", "They will not take effect.", book.isChanged && " Your unpublished changes are discarded too."), "Withdraw",
    () => ask("DELETE", `${ROUTE}/${day}`).then(reload), {isDanger: true})
  /** @param {Json} market */
  const summary = market => h("p", `${marketName(market)}, in ${market.currency}: `,
    Object.keys(market.prices).map(id => `${id} ${book.priceText({id}, market)}`).join(", "))
  return book.scheduled.length > 0 && section("Scheduled", table("Scheduled prices", [
    column("From", version => version.from), textColumn("Prices", version => version.markets.map(summary)),
    actions(({from}) => from >= book.earliestDay && button("Withdraw", from, () => withdraw(from))),
  ], book.scheduled, ""))
}

/** @param {PriceBook} book @param {() => Promise<unknown>} reload */
function publish(book, reload) {
  const unpriced = book.plans.find(plan => !plan.is_retired && !book.hasPrice(plan))
  if (unpriced) throw new Error(`${unpriced.name} needs a price. Set one under Prices.`)
  const warning = h("p.alert", {role: "status"})
  /** @param {string} day Empty for now. */
  function warn(day) {
    const later = book.scheduled.find(version => version.from > day)
    return fill(warning, book.isAhead && day < book.current?.from && "This brings the scheduled prices forward. ",
      later && `The version scheduled for ${later.from} replaces this one on that day, and undoes any change that it`
        + " lacks. To keep your changes, withdraw it and schedule it again.")
  }
  prompt("Publish plans and prices", [
    h("p", "Subscribers get lower prices and changed limits at their next renewal. A higher price reaches them only"
      + " after a notice, and they renew at the old price until it has been out long enough."),
    hint("Without a mail server, you must tell them yourself. Customers imported with their own price keep it."),
    field("First day (leave empty for now)", "from", {
      type: "date", min: book.earliestDay, required: false,
      oninput: (/** @type {Json} */ event) => warn(event.target.value),
    }),
    warn(""),
  ], "Publish", async ({from}) => {
    if (JSON.stringify((await ask("GET", ROUTE)).versions) !== JSON.stringify(book.versions)) {
      throw new Error("Prices were published since you began. Discard your changes to see them.")
    }
    await ask("POST", ROUTE, {from: from || "now", ...book.content}).catch(error => {
      throw new Error([book.subjectOf(error.pointer ?? ""), error.message].filter(Boolean).join(": "))
    })
    await reload()
    notice(from ? `Scheduled for ${from}.` : "Published.")
  })
}

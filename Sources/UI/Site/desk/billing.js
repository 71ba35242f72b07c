// @ts-check
// A customer's invoices, payments and adjustments. Above a limit, a second person approves an adjustment.
import {h} from "../frame/dom.js"
import {ask, session} from "../staff/api.js"
import {column, hint, numberColumn, table, textColumn} from "../staff/parts.js"
import {amountsOf} from "./amounts.js"
import {badge, button, capitalized, counted, moment, prompt, section} from "./parts.js"
import {refund} from "./refund.js"
import {subscriptionPanel} from "./subscription.js"

/** @typedef {import("../staff/api.js").Json} Json */

/** The newest first, with the numbers by which the routes name them. @param {Json[]} rows @returns {Json[]} */
const numbered = rows => rows.map((row, index) => ({...row, place: index + 1})).reverse()

/** @param {Json[]} refunds @param {boolean} isExternal */
const refunded = (refunds, isExternal) => refunds
  .filter(one => one.state !== "failed" && Boolean(one.is_external) === isExternal)
  .reduce((sum, one) => sum + one.amount, 0)

/** @param {Json} adjustment */
const adjustmentName = ({kind, payment, plan_id}) =>
  [capitalized(kind.replace("_", " ")), payment && ` of payment ${payment}`, plan_id && ` (${plan_id})`]

/** @param {Json} payment */
const paymentState = ({state, is_processing, failure, dispute}) => [
  badge(state === "pending" && is_processing ? "debit in progress" : state), failure && h("span.hint", ` ${failure}`),
  dispute && hint(`Dispute ${dispute}`),
]

/** @param {string} subject */
const member = subject => subject.replace(/^staff:/, "")

/** @param {string} userID @param {Json | undefined} books @param {() => void} refresh */
export function billingPanels(userID, books, refresh) {
  const route = `/billing/accounts/${userID}/adjustments`
  if (!books) return [subscriptionPanel({route, books: {account: {}}, refresh}), hint("No billing history.")]
  const customer = {route, books, refresh}
  const {money} = amountsOf(books)

  /** @param {Json} adjustment */
  function extent({kind, amount, currency}) {
    if (kind === "extension" || kind === "grant") return counted(amount, "day")
    return amount > 0 && money(amount, currency)
  }

  /** @param {Json} payment */
  const refundNotes = ({refunds, currency}) => [false, true].map(isExternal => {
    const sum = refunded(refunds, isExternal)
    return sum > 0 && hint(`${money(sum, currency)} refunded`, isExternal && " at Stripe")
  })

  /** @param {Json} adjustment */
  function review(adjustment) {
    const {place, author} = adjustment
    /** @param {boolean} is_approved */
    const decide = is_approved => ask("PUT", `${route}/${place}`, {is_approved}).then(refresh)
    const what = h("p", adjustmentName(adjustment), `: ${extent(adjustment)}, asked for by ${member(author)}.`)
    const approve = () => prompt(`Approve adjustment ${place}`, what, "Approve", () => decide(true))
    return h(".actions.unbroken", member(author) !== session.name && button("Approve", `adjustment ${place}`, approve),
      button("Reject", `adjustment ${place}`, () => decide(false)))
  }

  return [
    subscriptionPanel(customer),
    h(".columns",
      section("Invoices", table("All invoices", [
        column("Number", paper => [paper.number ?? "Pending", paper.corrects && h("span.hint", " credit note")]),
        column("Day", paper => paper.day), numberColumn("Total", paper => money(paper.total, paper.currency)),
      ], numbered(books.documents), "No invoice yet.")),
      section("Payments", table("All payments", [
        column("Payment", payment => [`No. ${payment.place}`, hint(moment(payment.began_ms))]),
        column("State", paymentState),
        numberColumn("Amount", payment => [money(payment.amount, payment.currency), refundNotes(payment)]),
        numberColumn("Action", payment => books.refundable[payment.place - 1] > 0
          && button("Refund", `payment ${payment.place}`, () => refund(customer, payment))),
      ], numbered(books.payments), "No payment yet."))),
    section("Changes by support", table("Adjustments", [
      column("Day", row => row.day), column("State", row => badge(row.state)),
      column("Kind", adjustmentName), numberColumn("Amount", extent),
      textColumn("Reason", row => h("bdi", row.reason)),
      column("By", row => [row.author, row.reviewer].filter(Boolean).map(member).join(", then ")),
      numberColumn("Action", row => row.state === "waiting" && review(row)),
    ], numbered(books.adjustments), "None.")),
  ]
}

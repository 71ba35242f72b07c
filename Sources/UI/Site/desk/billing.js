// @ts-check
// A customer's invoices and payments, and support's refunds. Above a limit, a second person approves a refund.
import {h} from "../frame/dom.js"
import {field} from "../frame/forms.js"
import {notice} from "../frame/notice.js"
import {ask, session} from "../staff/api.js"
import {column, hint, numberColumn, table, textColumn} from "../staff/parts.js"
import {minorUnits} from "./amounts.js"
import {badge, button, capitalized, moment, postOnce, prompt, section} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

/** The newest first, with the numbers by which the routes name them. @param {Json[]} rows @returns {Json[]} */
const numbered = rows => rows.map((row, index) => ({...row, place: index + 1})).reverse()

/** @param {Json} payment @returns {number} */
const refunded = payment => payment.refunds.filter((/** @type {Json} */ refund) => refund.state !== "failed")
  .reduce((/** @type {number} */ sum, /** @type {Json} */ refund) => sum + refund.amount, 0)

/** @param {string} subject */
const member = subject => subject.replace(/^staff:/, "")

/** @param {string} userID @param {Json} books @param {() => void} refresh */
export function billingPanels(userID, books, refresh) {
  const route = `/billing/accounts/${userID}/adjustments`
  /** @param {string} currency */
  const decimals = currency => Math.round(Math.log10(books.currency_units[currency] ?? 1))
  /** @param {number} amount In minor units. @param {string} currency */
  const plain = (amount, currency) => (amount / 10 ** decimals(currency)).toFixed(decimals(currency))
  /** @param {number} amount @param {string} currency */
  const money = (amount, currency) => `${currency} ${plain(amount, currency)}`

  /** @param {Json} payment */
  function refund({place, currency}) {
    const most = books.refundable[place - 1]
    const post = postOnce(route, refresh)
    prompt(`Refund payment ${place}`, [
      field(`Amount in ${currency}, at most ${plain(most, currency)}`, "amount", {value: plain(most, currency)}),
      field("Reason", "reason"),
    ], "Refund", async ({amount, reason}) => {
      const request = {kind: "refund", payment: place, amount: minorUnits(amount, decimals(currency), "amount"), reason}
      const made = await post(request)
      notice(made.state === "waiting" ? "It is above the limit, so a second person must approve it." : "Refunded.")
    })
  }

  /** @param {Json} adjustment */
  function review({place, author, amount, currency, kind}) {
    /** @param {boolean} is_approved */
    const decide = is_approved => ask("PUT", `${route}/${place}`, {is_approved}).then(refresh)
    const what = kind === "extension" ? `${amount} more days` : `A ${kind} of ${money(amount, currency)}`
    const approve = () => prompt(`Approve adjustment ${place}`, h("p", `${what}, asked for by ${member(author)}.`),
      "Approve", () => decide(true))
    return h(".actions.unbroken", member(author) !== session.name && button("Approve", `adjustment ${place}`, approve),
      button("Reject", `adjustment ${place}`, () => decide(false)))
  }

  return [
    h(".columns",
      section("Subscription and invoices", subscription(books.account), table("Invoices", [
        column("Number", paper => [paper.number ?? "Pending", paper.corrects && h("span.hint", " credit note")]),
        column("Day", paper => paper.day), numberColumn("Total", paper => money(paper.total, paper.currency)),
      ], numbered(books.documents), "No invoice yet.")),
      section("Payments", table("All payments", [
        column("Payment", payment => [`No. ${payment.place}`, hint(moment(payment.began_ms))]),
        column("State", payment => [badge(payment.state), payment.failure && h("span.hint", ` ${payment.failure}`)]),
        numberColumn("Amount", payment => [money(payment.amount, payment.currency),
          payment.refunds.length > 0 && hint(`${money(refunded(payment), payment.currency)} refunded`)]),
        numberColumn("Action", payment => books.refundable[payment.place - 1] > 0
          && button("Refund", `payment ${payment.place}`, () => refund(payment))),
      ], numbered(books.payments), "No payment yet."))),
    section("Refunds and credits", table("Adjustments", [
      column("Day", row => row.day), column("State", row => badge(row.state)),
      column("Kind", row => capitalized(row.kind) + (row.payment ? ` of payment ${row.payment}` : "")),
      numberColumn("Amount", row => row.kind === "extension" ? `${row.amount} days` : money(row.amount, row.currency)),
      textColumn("Reason", row => h("bdi", row.reason)),
      column("By", row => [row.author, row.reviewer].filter(Boolean).map(member).join(", then ")),
      numberColumn("Action", row => row.state === "waiting" && review(row)),
    ], numbered(books.adjustments), "None.")),
  ]
}

/** @param {Json} account */
function subscription({subscription, card}) {
  if (!subscription) return hint("No subscription.")
  const event = subscription.is_ending ? "ends" : "next due"
  const next = subscription.state === "cancelled" ? "" : `, ${event} on ${subscription.next_day}`
  const name = subscription.terms?.name ?? capitalized(subscription.plan)
  return h("p", `${name}, ${subscription.state.replace("_", " ")}${next}.`,
    card && ` ${capitalized(card.brand)} ending in ${card.last_digits}.`)
}

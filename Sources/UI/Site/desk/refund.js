// @ts-check
// Support's refund of a payment.
import {fill, h} from "../frame/dom.js"
import {field} from "../frame/forms.js"
import {notice} from "../frame/notice.js"
import {amountsOf, minorUnits} from "./amounts.js"
import {checkbox, postOnce, prompt} from "./parts.js"
import {cancel, NEEDS_APPROVAL} from "./subscription.js"

/** @param {import("./subscription.js").Customer} customer @param {import("../staff/api.js").Json} payment */
export function refund(customer, {place, currency}) {
  const {route, books, refresh} = customer
  const {decimals, plain} = amountsOf(books)
  const most = books.refundable[place - 1]
  const post = postOnce(route, refresh)
  const again = h("div", {hidden: true})

  /** @param {any} error @returns {never} */
  function offerAgain(error) {
    // The node has asked Stripe, and may have booked refunds that the page lacks.
    if (error.status === 409) refresh()
    if (error.kind !== "already-refunded") throw error
    fill(again, checkbox("Refund the same amount again", "is_additional")).hidden = false
    throw new Error("This amount was already refunded at Stripe, and the ledger has it.")
  }

  prompt(`Refund payment ${place}`, [
    field(`Amount in ${currency}, at most ${plain(most, currency)}`, "amount", {value: plain(most, currency)}),
    field("Reason", "reason"), again,
  ], "Refund", async ({amount: text, reason, is_additional}) => {
    const amount = minorUnits(text, decimals(currency), "amount")
    const request = {kind: "refund", payment: place, amount, reason, is_additional: is_additional && true}
    const made = await post(request).catch(offerAgain)
    notice(made.state === "waiting" ? NEEDS_APPROVAL : "Refunded.")
    const {state = "cancelled", is_ending} = books.account.subscription ?? {}
    if (amount === most && state !== "cancelled" && !is_ending) cancel(customer, reason)
  })
}

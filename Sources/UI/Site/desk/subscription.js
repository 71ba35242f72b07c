// @ts-check
// A customer's subscription, and support's changes to it.
import {h, said} from "../frame/dom.js"
import {field, select} from "../frame/forms.js"
import {notice} from "../frame/notice.js"
import {hint} from "../staff/parts.js"
import {amountsOf} from "./amounts.js"
import {button, capitalized, postOnce, prompt, section} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */
/** @typedef {{route: string, books: Json, refresh: () => void}} Customer `route` is that of the adjustments. */

export const NEEDS_APPROVAL = "It is above the limit, so a second person must approve it."

/** @param {Customer} customer */
export function subscriptionPanel(customer) {
  const {account: {subscription, card}, renewal} = customer.books
  const {state = "cancelled", terms, is_ending, is_granted, pause_months} = subscription ?? {}
  const isPaid = ["trial", "active", "past_due"].includes(state) && terms?.interval !== "free"
  const canChange = isPaid && !is_granted && state !== "past_due"
  return section("Subscription", subscription ? summary(subscription) : hint("No subscription."),
    renewal && h("p", `Next charge: ${amountsOf(customer.books).money(renewal.total, renewal.currency)} for `,
      said(renewal.terms.name), ` on ${renewal.day}.`),
    card && hint(methodName(card)),
    h(".actions",
      state !== "cancelled" && button("Cancel subscription", "", () => cancel(customer)),
      canChange && (is_ending || pause_months > 0) && button("Resume subscription", "", () => resume(customer)),
      canChange && !is_ending && button("Change plan", "", () => changePlan(customer)),
      (!isPaid || is_granted && is_ending) && button("Grant a plan", "", () => grant(customer))))
}

/** @param {Json} subscription */
function summary({state, terms, plan, next_day, is_ending, is_granted, pause_months, price}) {
  const event = pause_months > 0 ? "pauses" : "next due"
  return h("p", said(terms?.name ?? capitalized(plan)), `, ${state.replace("_", " ")}`,
    state !== "cancelled" && `, ${is_ending ? "ends" : event} on ${next_day}`, ".",
    is_granted && " Granted by support.", price?.is_fixed && " It keeps its imported price.")
}

/** @param {Json} card */
function methodName({kind, brand, last_digits}) {
  if (kind === "link") return "Pays with Link."
  return `${kind === "sepa_debit" ? "SEPA debit from an account" : capitalized(brand)} ending in ${last_digits}.`
}

/**
 * @param {Customer} customer @param {string} heading @param {unknown[]} fields @param {string} verb
 * @param {Json} defaults Of the request.
 */
function adjust({route, refresh}, heading, fields, verb, defaults) {
  const post = postOnce(route, refresh)
  prompt(heading, [fields, field("Reason", "reason", {value: defaults.reason})], verb, async values => {
    const made = await post({...defaults, ...values, amount: values.amount && Number(values.amount)})
    notice(made.state === "waiting" ? NEEDS_APPROVAL : "Done.")
  }, {isDanger: defaults.kind === "cancel"})
}

/** @param {Customer} customer @param {string} [refundReason] After a full refund. */
export function cancel(customer, refundReason) {
  const {state, terms, next_day, is_ending} = customer.books.account.subscription
  const hasDaysLeft = ["trial", "active"].includes(state) && terms?.interval !== "free"
  const times = [["cancel_now", "Now"]]
  if (hasDaysLeft && !is_ending) times.unshift(["cancel", `At the period’s end, on ${next_day}`])
  adjust(customer, refundReason ? "Cancel the subscription too?" : "Cancel the subscription", [
    refundReason && h("p", "A refund does not stop the renewals. Close this to keep the subscription."),
    select("When", "kind", times, times[0][0]),
    hint("Cancelling now credits the unused days that were paid here. The payment can still be refunded."),
  ], "Yes, cancel", {kind: "cancel", reason: refundReason})
}

/** @param {Customer} customer */
const resume = customer => adjust(customer, "Resume the subscription",
  [h("p", `It renews on ${customer.books.account.subscription.next_day}, and the customer is charged then.`)],
  "Resume", {kind: "resume"})

/** Only an account with a billing history lists its plans. @param {Customer} customer */
function planField({books: {plans, renewal}}) {
  if (!plans?.length) return field("Plan ID", "plan_id", {maxlength: 32})
  const options = plans.map((/** @type {Json} */ plan) => [plan.id, `${plan.name} (${plan.interval})`])
  return select("Plan", "plan_id", options, renewal?.terms.id)
}

/** @param {Customer} customer */
const changePlan = customer => adjust(customer, "Change the plan",
  [planField(customer), hint("The plan and its price apply from the next renewal. Nothing is charged now.")],
  "Change", {kind: "change_plan"})

/** @param {Customer} customer */
const grant = customer => adjust(customer, "Grant a plan", [
  planField(customer), field("Days", "amount", {type: "number", value: "30", min: 1, max: 366}),
  hint("It starts today, costs nothing, and ends after these days."),
], "Grant", {kind: "grant"})

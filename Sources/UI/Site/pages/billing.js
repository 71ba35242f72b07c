// @ts-check
// What the membership page and the checkout share. `own` is the overview of GET /billing, and `wish` the URL's query.
import {ask, query} from "../frame/api.js"
import {notice} from "../frame/notice.js"
import {go} from "../frame/router.js"
import {date, language, t} from "../frame/texts.js"
import {button, line} from "./account.js"
import {offerConfirmation} from "./email-confirmation.js"

/** @typedef {Record<string, any>} Json */

/** @param {Json} values */
export const address = values => `/membership?${query(values)}`
/** @param {string} text */
export const day = text => date(`${text}T12:00`)
/** @param {Json} own */
export const isLive = own => ["trial", "active", "past_due"].includes(own.state)
/** @param {Json} own */
export const isPaying = own => isLive(own) && own.interval !== "free"
/** @param {Json} own */
export const isEndingGift = own => isPaying(own) && own.is_granted && own.is_ending
/** A direct debit takes days, during which the plan runs. @param {Json} own */
export const awaitsDebit = ({payment}) => payment?.state === "pending" && payment.is_processing

/** @param {number} amount In minor units. @param {Json} priced */
export function money(amount, {currency, unit}) {
  const digits = Math.log10(unit)
  return (amount / unit).toLocaleString(language,
    {style: "currency", currency, minimumFractionDigits: digits, maximumFractionDigits: digits})
}

/** The words after a price. @param {Json} offer @param {Json} own */
export function perInterval(offer, own) {
  const isTaxAdded = offer.is_tax_added ?? own.is_tax_added
  if (offer.interval === "year") return isTaxAdded ? t("a year, plus tax") : t("a year")
  return isTaxAdded ? t("a month, plus tax") : t("a month")
}

/** @param {Json} own @param {Json} wish */
export function done(own, {next}) {
  if (isLive(own)) notice(t("Thank you. You’re all set."))
  go(next ?? "/membership", {replace: true})
}

/** Continues after a change, which the bank may have to confirm first. @param {Json} own @param {Json} wish */
export function follow(own, wish) {
  if (own.payment?.state !== "pending" || awaitsDebit(own)) return done(own, wish)
  if (own.payment.action_url) location.assign(own.payment.action_url)
  else go(address({...wish, paid: 1}), {replace: true})
}

/** @param {Json} wish */
export async function giveCard(wish) {
  try {
    location.assign((await ask("POST", "/billing/card-setups", {return_path: address(wish)})).url)
  } catch (/** @type {any} */ problem) {
    if (problem.kind !== "unconfirmed") throw problem
    offerConfirmation(problem)
  }
}

/** @param {Json} card @param {Json} wish */
export function methodLine({kind, last_digits, month, year}, wish) {
  const change = () => giveCard(wish)
  const other = button(t("Change"), change, t("Change payment method"))
  if (kind === "link") return line("Link", null, other)
  if (kind === "sepa_debit") return line(t("Bank account ending in {0}", last_digits), t("SEPA Direct Debit"), other)
  return line(t("Card ending in {0}", last_digits), t("Good until {0}", `${month}/${year}`),
    button(t("Change card"), change))
}

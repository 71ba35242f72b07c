// @ts-check
// The order of a plan. Its price, its renewal and the ways out of it come directly before the button.
import {ask, query} from "../frame/api.js"
import {h} from "../frame/dom.js"
import {field, form, formDialog} from "../frame/forms.js"
import {explain} from "../frame/problems.js"
import {go} from "../frame/router.js"
import {t} from "../frame/texts.js"
import {button, line, part, planWords} from "./account.js"
import {address, day, follow, giveCard, isEndingGift, isPaying, methodLine, money, perInterval} from "./billing.js"
import {detailsLine, regionForm} from "./invoice-details.js"

/** @typedef {import("./billing.js").Json} Json */

/** @param {Json} own @param {Json} offer @param {Json} wish @param {boolean} isTrialUsed */
export function checkout(own, offer, wish, isTrialUsed) {
  const isFree = offer.interval === "free"
  const isFirst = !isFree && (!isPaying(own) || own.is_granted)
  const back = h("p", h("a", {href: address({next: wish.next})}, t("See all plans")))
  if (isFirst && own.regions?.length > 0 && !own.region) return part(t("Where do you live?"), regionForm(own), back)
  const needsCard = !own.card && !isFree && (offer.to_pay > 0 || offer.is_trial || own.is_granted)
  const losesOwnPrice = !offer.is_own_price && own.offers.some((/** @type {Json} */ other) => other.is_own_price)
  return [
    isTrialUsed && !offer.is_trial && h("p.banner", {role: "alert"}, explain({kind: "trial-used"}).text),
    losesOwnPrice && h("p.banner", t("Your present plan has a price of your own. If you change plans, you lose it.")),
    part(planWords(/** @type {any} */ (offer)), !isFree && summary(own, offer, wish),
      h("p", terms(own, offer)), !isFree && waysOut(own),
      needsCard ? form([], t("Add a card"), () => giveCard(wish))
        : form([], orderLabel(offer), () => order(own, offer, wish)),
      back),
  ]
}

/** @param {Json} own @param {Json} offer @param {Json} wish */
function summary(own, offer, wish) {
  /** @param {string} name @param {number} amount @param {string} [facts] */
  const sum = (name, amount, facts) => line(name, facts, h("strong", money(amount, offer)))
  const useCode = () => formDialog(t("Promo code"), [field(t("Code"), "code", {maxlength: 64})], t("Apply"),
    async (/** @type {Json} */ {code}) => {
      await ask("GET", `/billing?${query({code})}`)
      go(address({...wish, code}), {replace: true})
    })
  return h("ul.lines",
    sum(t("Price"), offer.price, perInterval(offer, own)),
    !isPaying(own) && line(t("Promo code"), own.promotion && promised(own.promotion),
      button(wish.code ? t("Change") : t("Enter a code"), useCode)),
    own.card && methodLine(own.card, wish), detailsLine(own),
    offer.total > offer.to_pay && sum(t("From your credit"), offer.total - offer.to_pay),
    sum(t("Due today"), offer.to_pay, t("Tax included")))
}

/** @param {Json} promotion */
const promised = ({percent, months}) => months === 1 ? t("{0}% off the first month", percent)
  : t("{0}% off the first {1} months", percent, months)

/** @param {Json} own @param {Json} offer */
function terms(own, offer) {
  const when = day(offer.renews_on)
  const price = money(offer.next_total, offer)
  const isYearly = offer.interval === "year"
  if (offer.interval === "free") {
    return offer.is_later ? t("You keep your plan until {0}, and pay nothing from then on.", when)
      : t("This plan is free. You don’t need a card.")
  }
  if (offer.is_later || isPaying(own) && own.is_granted) {
    return isYearly ? t("You keep your plan until {0}, and pay {1} a year from then on.", when, price)
      : t("You keep your plan until {0}, and pay {1} a month from then on.", when, price)
  }
  if (offer.is_trial) {
    return isYearly ? t("Free until {0}, then {1} a year. Cancel at any time.", when, price)
      : t("Free until {0}, then {1} a month. Cancel at any time.", when, price)
  }
  if (isPaying(own)) {
    return isYearly ? t("It starts at once. Today you pay the difference until {0}, then {1} a year.", when, price)
      : t("It starts at once. Today you pay the difference until {0}, then {1} a month.", when, price)
  }
  return isYearly ? t("It renews each year, next on {0} for {1}. Cancel at any time.", when, price)
    : t("It renews each month, next on {0} for {1}. Cancel at any time.", when, price)
}

/** @param {Json} own */
function waysOut(own) {
  const isNewContract = !isPaying(own) || isEndingGift(own)
  return h("p.hint", t("Your plan renews automatically until you cancel it on your membership page."), " ",
    isNewContract && own.withdrawal_days > 0
      && t("You can also withdraw there within {0} days, and get your money back.", own.withdrawal_days))
}

/** @param {Json} offer */
function orderLabel(offer) {
  if (offer.interval === "free") return t("Confirm")
  return offer.to_pay ? t("Pay {0}", money(offer.to_pay, offer)) : t("Order with obligation to pay")
}

/** @param {Json} own @param {Json} offer @param {Json} wish */
async function order(own, {plan_id, total}, wish) {
  if (own.is_granted && plan_id === own.plan_id) {
    return follow(await ask("PUT", "/billing/subscription/ending", {when: "never"}), wish)
  }
  const choice = {plan_id, code: wish.code ?? undefined, expected_total: total}
  try {
    follow(await ask("PUT", "/billing/subscription", {...choice, return_path: address({...wish, paid: 1})}), wish)
  } catch (/** @type {any} */ problem) {
    if (problem.kind !== "trial-used") throw problem
    go(address({...wish, trial_used: 1}), {replace: true})
  }
}

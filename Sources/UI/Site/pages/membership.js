// Plans, paying for them, and receipts. A card is given on the provider's page, which leads back to the same address:
// whatever is under way stands in that, and nothing is charged by an address alone.
import {ask, query as queryOf} from "../frame/api.js"
import {h, icon, pause, said} from "../frame/dom.js"
import {field, formDialog, select} from "../frame/forms.js"
import {notice} from "../frame/notice.js"
import {explain, orSay, state} from "../frame/problems.js"
import {go, reload} from "../frame/router.js"
import {language, nameOf, t} from "../frame/texts.js"
import {button, forGrownUps, line, part, planName, planWords} from "./account.js"
import {
  address, awaitsDebit, day, done, follow, giveCard, isEndingGift, isLive, isPaying, methodLine, money, perInterval,
} from "./billing.js"
import {reasonQuestion} from "./cancellation-reason.js"
import {checkout} from "./checkout.js"
import {detailsLine} from "./invoice-details.js"
import {withdrawal} from "./withdrawal.js"

const nextOffer = own => own.offers.find(offer => offer.plan_id === (own.next_plan_id ?? own.plan_id))

export async function membership({query, signal}) {
  const closed = forGrownUps(t("Membership"))
  if (closed) return closed
  const wish = Object.fromEntries(["plan", "code", "next"].map(name => [name, query.get(name)]))
  let own = await ask("POST", "/billing/refresh").catch(problem => {
    if (problem.kind !== "not-found") throw problem
  })
  // Plans are not sold here.
  if (!own) return go("/account", {replace: true})
  // A renewal under a mandate takes more than a day, during which the customer may want to cancel.
  const isWaiting = own.payment?.state === "pending" && (!own.payment.is_renewal || own.payment.action_url)
  if (isWaiting && !awaitsDebit(own)) return page(t("Membership"), pending(own, signal))
  // Back from the bank's page, or done waiting for it.
  const hasFailed = query.has("paid") && own.payment?.state === "failed"
  if (query.has("paid") && !hasFailed) return done(own, wish)
  if (wish.code) own = await ask("GET", `/billing?${queryOf({code: wish.code})}`)
  const failure = hasFailed && h("p.banner", {role: "alert"}, explain({kind: "declined"}).text)
  const offer = own.offers.find(one => one.plan_id === wish.plan)
  const isOrdered = offer && isLive(own) && offer.plan_id === own.plan_id && !isEndingGift(own)
  if (isOrdered) return go(wish.next ?? "/membership", {replace: true})
  if (offer) return page(planName(offer), failure, checkout(own, offer, wish, query.has("trial_used")))
  const {documents, next_cursor} = await ask("GET", "/billing/documents")
  return page(isLive(own) ? t("Membership") : t("Choose your plan"), failure, standing(own),
    history.state?.hasCancelled && (own.is_ending || !isLive(own)) && reasonQuestion(), own.currency ? own.offers.length > 0 && plans(own, wish) : countries(own),
    own.withdrawal_until && withdrawal(own.withdrawal_until),
    own.currency && payment(own, wish), documents.length > 0 && receipts(documents, next_cursor), isLive(own) && leaving(own))
}

const page = (heading, ...content) => h(".page.narrow", h("h1", heading), content)

function pending({payment: {action_url}}, signal) {
  if (action_url) {
    return state("lock", t("Your bank wants to know that it’s you."), h(".actions", h("a.button.primary", {href: action_url}, t("Confirm with your bank")),
      button(t("Give up this payment"), () => ask("DELETE", "/billing/payments").then(() => go("/membership", {replace: true})))))
  }
  pause(2500).then(() => signal.aborted || reload())
  return state("again", t("We’re waiting for your bank. You won’t be charged twice."))
}

async function change(path, body, {hasCancelled = false} = {}) {
  await ask("PUT", `/billing/subscription${path}`, body)
  history.replaceState({...history.state, hasCancelled}, "")
  await reload()
}

const banner = (words, ...actions) => h(".banner", {role: "status"}, h("p", words), actions)

function pastDue(own) {
  const advice = {
    retry: t("Your last payment didn’t go through. You can keep watching; we’ll try again on {0}.", day(own.next_day)),
    confirm: t("Your bank wants you to confirm your last payment. Pay now to keep your plan."),
    new_card: t("We can’t take your payment. Add another payment method to keep your plan."),
  }[own.remedy] ?? t("Your last payment is still open.")
  const primary = (label, act) => h("button.button.primary", {onclick: orSay(act)}, label)
  if (!own.card || own.remedy === "new_card") return banner(advice, primary(t("Add a card"), () => giveCard({})))
  const pay = async () => follow(await ask("POST", "/billing/payments", {return_path: address({paid: 1})}), {})
  return banner(advice, button(t("Change payment method"), () => giveCard({})),
    primary(t("Pay {0}", money(own.next_total - Math.min(own.credit, own.next_total), own)), pay))
}

function standing(own) {
  if (!awaitsDebit(own)) return own.state === "past_due" ? pastDue(own) : nextStep(own)
  const debit = banner(t("Your direct debit is on its way, which takes a few days. You can watch in the meantime."))
  // After a withdrawal, the plan ends as soon as the debit is settled.
  if (own.is_ending) return [debit, h("p.hint", t("Your membership will not renew."))]
  return [debit, own.state !== "past_due" && nextStep(own)]
}

function nextStep(own) {
  const when = own.next_day && day(own.next_day)
  if (own.is_granted && own.is_ending) {
    return banner(t("This plan is a gift from us. It ends on {0}, and you pay nothing.", when),
      isEndingGift(own) && h("a.button", {href: address({plan: own.plan_id})}, t("Keep my plan")))
  }
  if (own.state === "paused") {
    return banner(own.is_unpaid ? t("Your membership is paused, because we couldn’t take your payment. Choose a plan to go on.") : t("Your membership is paused until {0}. Choose a plan to come back sooner.", when),
      button(t("Cancel membership"), () => change("/ending", {when: "now"})))
  }
  if (own.is_ending || own.pause_months) {
    return banner(own.is_ending ? t("Your membership ends on {0}.", when) : t("Your membership pauses on {0}.", when), button(t("Keep my membership"), () => change("/ending", {when: "never"})))
  }
  if (own.next_plan) {
    return banner(t("On {0} your plan changes: {1}.", when, planName(nextOffer(own))),
      button(t("Keep my plan"), () => change("", {plan_id: own.plan_id})))
  }
  return isPaying(own) && h("p.hint", own.state === "trial" ? t("Your free trial runs until {0}.", when) : t("Your next payment is on {0}: {1}.", when, money(own.next_total, nextOffer(own) ?? own)))
}

function priceTag(offer, own) {
  if (offer.interval === "free") return h("p.price", t("Free"))
  return h("p.price", money(offer.price, offer), " ", h("span.facts", perInterval(offer, own)))
}

function features({max_downloads, is_retired, ...limits}) {
  const downloads = max_downloads === 1 ? t("One download") : t("{0} downloads", max_downloads)
  return h("div", h("p.facts", icon("check"), planWords(limits)),
    max_downloads > 0 && h("p.facts", icon("check"), downloads),
    is_retired && h("p.hint", t("No longer sold. You keep it until you change or cancel.")))
}

function plans(own, wish) {
  return [h("ul.plans", own.offers.map(offer => {
    const isOwn = isLive(own) && offer.plan_id === own.plan_id
    const name = planName(offer)
    const label = name === offer.plan_name ? t("Choose {0}", name) : t("Choose the {0}", name)
    return h(`li.panel${isOwn ? ".own" : ""}`, h("h2", said(name)), priceTag(offer, own), features(offer),
      isOwn ? h("span.button.still", t("Your plan"))
        : h("a.button.primary", {href: address({...wish, plan: offer.plan_id}), "aria-label": label},
          offer.is_trial && !isPaying(own) ? t("Try it free") : t("Choose")))
  })), h("p.hint", t("Prices for {0}. Change or cancel at any time.", nameOf("region", own.country)))]
}

function countries({country, countries}) {
  const options = countries.map(code => [code, nameOf("region", code)]).sort((a, b) => a[1].localeCompare(b[1], language))
  return part(country ? t("{service} isn’t sold in {0} yet.", nameOf("region", country)) : t("Where do you live?"),
    select(t("Country"), "country", [["", "–"], ...options], "", orSay(chosen => ask("PUT", "/account/country", {country: chosen}).then(reload))))
}

function payment(own, wish) {
  const redeem = () => formDialog(t("Redeem a gift"), [field(t("Code"), "code", {maxlength: 64})], t("Redeem"), async values => {
    await ask("POST", "/billing/gifts", values)
    notice(t("Your gift is now credit."))
    reload()
  })
  return part(t("Payment"), h("ul.lines",
    own.card && methodLine(own.card, wish), detailsLine(own),
    line(own.credit > 0 ? t("{0} of credit", money(own.credit, own)) : t("Gifts"), t("Credit is used before your card."), button(t("Redeem a gift"), redeem))))
}

function receipts(documents, cursor) {
  const open = (href, words, number) => h("a.button", {href, target: "_blank", "aria-label": `${words} ${number}`}, words)
  const rows = some => some.map(one => line(money(one.is_credit_note ? -one.total : one.total, one), `${day(one.day)} · ${one.number}`,
    [open(one.html_url, t("View"), one.number), open(one.pdf_url, "PDF", one.number)]))
  const list = h("ul.lines", rows(documents))
  const older = cursor && h(".actions", button(t("Show older"), async () => {
    const more = await ask("GET", `/billing/documents?${queryOf({cursor})}`)
    list.append(...rows(more.documents))
    if (!(cursor = more.next_cursor)) older.remove()
  }))
  return part(t("Invoices"), list, older)
}

function leaving(own) {
  const when = day(own.next_day), hasDaysLeft = isPaying(own) && own.state !== "past_due"
  const rest = () => formDialog(t("Take a break"), [h("p", t("You can watch until {0}. After that you pay nothing while you’re away.", when)),
    select(t("For how long?"), "months", [1, 2, 3].map(months => [months, months === 1 ? t("One month") : t("{0} months", months)]))],
  t("Pause"), ({months}) => change("/pause", {months: Number(months)}))
  const canEndNow = !awaitsDebit(own)
  const ways = [hasDaysLeft ? ["period_end", t("On {0}", when)] : [canEndNow ? "now" : "period_end", t("Now")]]
  if (hasDaysLeft && canEndNow && !own.is_imported && !own.is_granted) {
    ways.push(["now", t("Now; days left become credit")])
  }
  const cancel = () => formDialog(t("Cancel your membership?"), [h("p", t("Your profiles, lists and history stay, in case you come back.")), select(t("When?"), "when", ways)],
    t("Yes, cancel"), values => change("/ending", values, {hasCancelled: true}), {isDanger: true})
  return !own.is_ending && h(".actions", hasDaysLeft && !own.pause_months && button(t("Take a break"), rest), button(t("Cancel membership"), cancel))
}

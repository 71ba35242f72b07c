// Each problem in a viewer's words, and the way on from it.
import {usesDownloads} from "../offline/storage.js"
import {apiNode} from "./api.js"
import {brand} from "./brand.js"
import {h, icon, pause} from "./dom.js"
import {notice} from "./notice.js"
import {backOff} from "./retry.js"
import {date, t} from "./texts.js"

const FIRST_RETRY_MILLISECONDS = 2000
const MAX_RETRY_MILLISECONDS = 60_000

const here = () => encodeURIComponent(location.pathname + location.search)
const home = () => ({label: t("Back to Home"), href: "/"})
const signIn = () => ({label: t("Sign in"), href: `/sign-in?next=${here()}`})
const profiles = () => ({label: t("Choose a profile"), href: `/profiles?next=${here()}`})
const account = () => ({label: t("Go to your account"), href: "/account"})
const plans = () => ({label: t("Choose a plan"), href: `/membership?next=${here()}`})
const membership = () => ({label: t("Plan and payment"), href: "/membership"})
const downloads = () => ({label: t("Go to Downloads"), href: "/downloads"})
const list = () => ({label: t("Go to My List"), href: "/my-list"})

/** Kinds, their sentence, and where to go; without a place the way on is to try again. */
const WORDS = [
  ["network", () => navigator.onLine ? t("We can’t reach {service} right now. Check your connection.") : t("You’re offline. We’ll go on as soon as you’re back.")],
  ["unavailable", () => t("This isn’t working at our end right now. Please try again later.")],
  ["busy rate catalog injected", () => t("A lot is going on at our end. Please try again in a moment.")],
  ["blocked no-keyspace no-secret restoring upgrading", () => t("This part of {service} is closed for a little while. Please try again later.")],
  ["no-holder damaged drm-server", () => t("We can’t get to this title just now. Please try again in a moment.")],
  ["address address-ended stream-budget", () => t("This has been paused for a while, and needs a fresh start.")],
  ["token signed-out", () => t("You’ve been signed out on this device."), signIn],
  ["origin", () => t("Open {service} in a tab of its own, and sign in there."), signIn],
  ["password", () => t("That email or password isn’t right.")],
  ["adult", () => t("For this we need the account’s password.")],
  ["password-pause", () => t("Too many wrong tries. Wait a minute, then try again.")],
  ["email", () => t("There’s already an account with this email."), signIn],
  ["email-taken", () => t("There’s already an account with this email.")],
  ["email-pause", () => t("We’ve just sent a link to this address. Use that one, or try again later.")],
  ["email-limit", () => t("We’ve sent this address a lot of emails. Please try again later.")],
  ["unconfirmed", () => t("Confirm your email address first, with the link that we sent you.")],
  ["email-changing", () => t("Your email address is already being changed."), account],
  ["code", () => t("This link has run out or was used already."), () => ({label: t("Send a new link"), href: "/forgotten"})],
  ["no-post", () => t("We can’t send emails here. Ask whoever runs {service} for help.")],
  ["pin", () => t("This profile is locked with a PIN."), profiles],
  ["wrong-pin", () => t("That PIN isn’t right.")],
  ["no-profile no-pin", () => t("This profile was changed or removed."), profiles],
  ["profiles", () => t("An account has one to five profiles."), profiles],
  ["no-session", () => t("That device is already signed out."), account],
  ["not-found", () => t("We couldn’t find that page."), home],
  ["no-season no-title no-episode no-artwork", () => t("This title isn’t available."), home],
  ["no-row cursor", () => t("This list has changed since it was loaded.")],
  ["maturity", () => t("This title isn’t for this profile."), home],
  ["taken-down ended", () => t("This title is no longer on {service}."), home],
  ["blackout", ({until_ms}) => until_ms ? t("This title is back on {0}.", date(until_ms)) : t("This title is taking a break."), home],
  ["not-yet", ({from_ms}) => from_ms ? t("This title arrives on {0}.", date(from_ms)) : t("This title is coming soon."), home],
  ["territory", () => t("This title isn’t available where you are. Is your account’s country right?"), account],
  ["plan", () => t("This title isn’t part of your plan."), account],
  // compat sellsPlans: the server's field, not a browser's
  ["no-plan", () => t("To watch, you need a plan."), () => brand.sellsPlans ? plans() : account()],
  ["not-on-sale", () => t("This plan is no longer available."), membership],
  ["plan-downloads", () => t("Your plan doesn’t include downloads."), membership],
  ["plan-changed", () => t("Your plan has changed.")],
  ["provider", () => t("Our payment provider isn’t answering. Please try again in a moment.")],
  ["billing-paused", () => t("Payments are on hold for now. Please try again later.")],
  ["declined", () => t("Your card didn’t go through, and nothing was charged. Try another card.")],
  ["no-card", () => t("Add a card first."), membership],
  ["no-price", () => t("{service} isn’t sold in your country yet."), account],
  ["payment-pending", () => t("Another payment is still on its way."), membership],
  ["past-due", () => t("Your last payment is still open."), membership],
  ["not-subscribed not-cancelled price-changed", () => t("Something about your membership has just changed. Please look again."), membership],
  ["trial-used", () =>
    t("This card has already had a free trial. Nothing was ordered. You can subscribe without one.")],
  ["billed-elsewhere", () => t("You still pay for an earlier subscription. Nothing was charged. Please contact us.")],
  ["no-region", () => t("The tax depends on your state or province."), membership],
  ["country-conflict", () => t("You seem to live in another country. Correct it, then add your card again."), account],
  ["withdrawal", () => t("You can no longer withdraw here. You can still cancel, or contact us."), membership],
  ["orders", () => t("That’s too many tries for one day. Please try again tomorrow.")],
  ["no-code", () => t("That code doesn’t work here, or has run out. Promo codes are entered with a plan, gifts under Payment.")],
  ["code-used", () => t("That code was already used.")],
  ["gift-currency", () => t("That gift is for another country.")],
  ["already-available", () => t("It’s here already. Reload the page to play it.")],
  ["no-news", () => t("News by email isn’t available.")],
  ["streams", () => t("Your plan’s screens are all in use.")],
  ["stream-ended superseded", () => t("Playback was stopped from another device or tab.")],
  ["list-full marks-full reminders-full", () => t("There’s no room for more. Remove a few titles first."), list],
  ["downloads", () => t("Your plan has no room for more downloads. Remove one first."), downloads],
  ["downloads-returned", () => t("You’ve swapped a lot of downloads today. Please try again tomorrow."), downloads],
  ["no-download", () => t("This download is no longer on this device."), downloads],
  ["download-expired", () => t("This download has expired. Go online to renew it."), downloads],
  ["not-downloadable", () => t("This title can’t be downloaded in this browser."), home],
  ["storage-full", () => t("This device is out of space. Free some up, then resume the download."), downloads],
  ["user-code", () => t("That code is wrong, has expired or was already used. Check your TV.")],
  ["code-rate", () => t("Too many codes were tried. Wait a few minutes, then try again.")],
  ["expired-token invalid-grant", () => t("This code has expired.")],
  ["access-denied", () => t("The sign-in was declined on the other device.")],
  ["drm", () => t("This browser can’t get a licence for this title. Try another browser, or try again.")],
  ["key-lost key-expired key-error key-missing keys-replaced",
    () => t("This browser has lost its licence for this title. Try again, or restart the browser.")],
  ["output-restricted",
    () => t("This title’s copy protection doesn’t allow this screen. Try another screen or cable.")],
  ["stalled", () => t("Playback has got stuck. We can pick up where you were.")],
  ["encryption-scheme",
    () => t("This browser doesn’t support this title’s copy protection. Try Chrome or Firefox on a computer."), home],
  ["format device", () => t("This browser can’t play this title. Try a newer one."), home],
  ["decode", () => t("The picture broke up. We can pick up where you were.")],
]
const BY_KIND = new Map(WORDS.flatMap(([kinds, ...words]) => kinds.split(" ").map(kind => [kind, words])))

function ofField(pointer) {
  if (pointer === "/email") return t("Enter an email address, like name@example.com.")
  if (pointer?.endsWith("password")) return t("Choose a password of at least 8 characters that isn’t your email.")
  if (pointer === "/name") return t("Choose a shorter name.")
  if (pointer === "/address" || pointer === "/tax_id") return t("That’s too long. Please shorten it.")
  if (pointer === "/pin") return t("A PIN has four to eight digits.")
  if (pointer === "/q") return t("Try a shorter search.")
}

/** `{text, way}`; `isKnown` where the words are this kind's own. */
export function explain(problem) {
  if (problem.kind === undefined) console.error(problem)
  if (problem.kind === "password" && problem.pointer) return {text: t("That password isn’t right."), isKnown: true}
  const [words, way] = BY_KIND.get(problem.kind) ?? []
  const text = words?.(problem) ?? (problem.kind === "request" && ofField(problem.pointer))
  return {text: text || t("Something went wrong at our end. Please try again."), way: way?.(), isKnown: Boolean(words)}
}

/** A page, or a part of one, that has nothing to show, and says why. */
export function state(picture, heading, ...more) {
  return h(".state", icon(picture), h("h2", heading), more)
}

export const requestNote = ({requestID}) => requestID && h("small.request-id", t("Request ID: {0}", requestID))

export function failure(problem, retry) {
  const {text, way} = explain(problem)
  const shown = state(problem.kind === "network" ? "cloud" : "film", text, h(".actions",
    way ? h("a.button.primary", {href: way.href, autofocus: true}, way.label)
      : h("button.button.primary", {onclick: retry, autofocus: true}, t("Try again")),
    problem.isPassing && usesDownloads() && h("a.button", {href: "/downloads"}, t("Go to Downloads")),
    way?.href !== "/" && location.pathname !== "/" && h("a.button", {href: "/"}, t("Back to Home"))),
    requestNote(problem))
  shown.setAttribute("role", "alert")
  if (problem.kind === "network") whenBack(shown, retry)
  return shown
}

/** Automatic retries that were made although the service had been in reach all along, as when only media is blocked. */
let blindRetries = {count: 0, at: -Infinity}

/** What a browser says of being online is not to be trusted. */
async function whenBack(shown, retry) {
  const count = performance.now() - blindRetries.at < 2 * MAX_RETRY_MILLISECONDS ? blindRetries.count : 0
  const due = performance.now() + Math.min(FIRST_RETRY_MILLISECONDS * 4 ** count, MAX_RETRY_MILLISECONDS)
  let wasDown = false
  await pause(FIRST_RETRY_MILLISECONDS)
  for (let failures = 1; shown.isConnected; await backOff(failures++)) {
    const isUp = await fetch(`${apiNode()}/health`, {signal: AbortSignal.timeout(4000)}).then(answer => answer.ok, () => false)
    if (!isUp) wasDown = true
    if (!isUp || !shown.isConnected || (!wasDown && count > 0 && performance.now() < due)) continue
    blindRetries = {count: wasDown ? 0 : count + 1, at: performance.now()}
    return retry()
  }
}

/** For what a button does beside the page. */
export const orSay = act => async event => {
  try { await act(event) } catch (problem) { notice(explain(problem).text) }
}

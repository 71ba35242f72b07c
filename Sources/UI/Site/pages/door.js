// The ways in: signing in and up, and what letters lead to.
import {ask, query as queryOf} from "../frame/api.js"
import {brand} from "../frame/brand.js"
import {fill, h} from "../frame/dom.js"
import {field, form, newPasswordField, passwordField, select} from "../frame/forms.js"
import {cancelLink, consent} from "../frame/legal.js"
import {notice} from "../frame/notice.js"
import {go, reload} from "../frame/router.js"
import {signIn as enter, watchAs} from "../frame/session.js"
import {chooseLanguage, language, LANGUAGES, ownText, t} from "../frame/texts.js"
import {isTelevision} from "../tv/layout.js"
import {codeScreen} from "./device-code.js"
import {newsCheckbox, setNews} from "./news.js"

const emailField = more => field(t("Email"), "email", {type: "email", autocomplete: "username", ...more})
const keeping = (address, query, by) => `${address}?${queryOf({next: query.get("next"), plan: query.get("plan"), by})}`

export function door(heading, ...content) {
  const languages = select(t("Language"), "language", Object.entries(LANGUAGES), language, chosen => {
    chooseLanguage(chosen)
    reload()
  })
  return h(".door",
    h(".pitch", h("p.lights", brand.tagline ? ownText(brand.tagline) : t("Tonight’s showing: whatever you like.")), h("p", t("Films and series on any screen. Pause on one and continue on another."))),
    h(".panel", h("h1", heading), content, languages))
}

async function comeIn(way, {wants_news, ...fields}, query) {
  await enter(way, fields)
  if (wants_news) await setNews(true).catch(() => notice(t("News is still off. You can turn it on under Account.")))
  await goOn(query, way === "accounts")
}

/** An account with one open profile needs no choosing. */
async function goOn(query, isNew) {
  const {profiles} = await ask("GET", "/profiles")
  watchAs(profiles.length === 1 && !profiles[0].is_locked ? profiles[0] : null)
  const next = query.get("next") ?? "/", {has_billing, plan} = isNew ? await ask("GET", "/account") : {}
  go(has_billing && !plan ? `/membership?${queryOf({next, plan: query.get("plan")})}` : next, {replace: true})
}

export function signIn({query, signal}) {
  const by = query.get("by") ?? (isTelevision ? "code" : "password")
  if (by === "code") return codeScreen(keeping("/sign-in", query, "password"), signal, () => goOn(query, false))
  const cancel = cancelLink()
  return door(t("Sign in"),
    form([emailField({autofocus: true}), passwordField(t("Password"))], t("Sign in"), fields => comeIn("sessions", fields, query)),
    h("p.ways", h("a", {href: "/forgotten"}, t("Forgot your password?")), h("a", {href: keeping("/sign-in", query, "code")}, t("Use a code"))),
    h("p", t("New to {service}?"), " ", h("a", {href: keeping("/sign-up", query)}, t("Create an account"))),
    cancel && h("p", cancel))
}

export function signUp({query}) {
  const {accepted, sentence} = consent()
  const fields = [
    field(t("Your name"), "name", {autocomplete: "given-name", maxlength: 32, autofocus: true}), emailField(),
    newPasswordField(t("Password"), "password"), h("p.hint", t("At least 8 characters. A few words work well.")), newsCheckbox(), sentence,
  ]
  return door(t("Create an account"),
    form(fields, t("Start watching"), values => comeIn("accounts", {...values, language, accepted}, query)),
    h("p", t("Already a member?"), " ", h("a", {href: keeping("/sign-in", query)}, t("Sign in"))))
}

export function forgotten() {
  const place = h("div", {role: "status"})
  fill(place, form([h("p", t("We’ll email you a link to set a new one.")), emailField({autofocus: true})], t("Send the link"), async fields => {
    await ask("POST", "/password/letters", fields)
    fill(place, h("p", t("If {0} has an account, the link is on its way.", fields.email)))
  }))
  return door(t("Forgot your password?"), place, h("p", h("a", {href: "/sign-in"}, t("Sign in"))))
}

/** A letter's code stands behind the #, which no server is told. */
export function newPassword() {
  const code = location.hash.slice(1)
  const fields = [!code && field(t("The code from your email"), "code"), newPasswordField(t("New password"), "new_password")]
  return door(t("Set a new password"), form(fields, t("Save"), async values => {
    await ask("PUT", "/password/forgotten", {code, ...values})
    notice(t("Your password is changed."))
    go("/sign-in", {replace: true})
  }))
}

export async function confirmAddress() {
  await ask("PUT", "/account/address", {code: location.hash.slice(1) || "none"})
  return door(t("Your email is confirmed"), h("a.button.primary", {href: "/", autofocus: true}, t("Start watching")))
}

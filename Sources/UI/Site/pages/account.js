// The account: its plan, who is signed in and what plays, and its owner's rights to the data.
import {ask, askFor, path} from "../frame/api.js"
import {brand} from "../frame/brand.js"
import {h, kept, said} from "../frame/dom.js"
import {choices, formDialog, newPasswordField, passwordField, select} from "../frame/forms.js"
import {notice} from "../frame/notice.js"
import {orSay, state} from "../frame/problems.js"
import {paint, reload} from "../frame/router.js"
import {session, signOut, watchAs} from "../frame/session.js"
import {LANGUAGES, date, language, nameOf, t} from "../frame/texts.js"
import {isTelevision} from "../tv/layout.js"
import {cancelEmailChange, changeEmail} from "./email-change.js"
import {bounceBanner} from "./email-confirmation.js"
import {newsSettings, newsState} from "./news.js"

export const part = (heading, ...content) => h("section.panel", h("h2", heading), content)
export const line = (name, facts, action) => h("li", h("span.text", h("span.name", name), facts && h("span.facts", facts)), action)
export const button = (label, act, name) => h("button.button", {onclick: orSay(act), "aria-label": name}, label)

/** What children see in a page's place. */
export function forGrownUps(heading) {
  return session.profile.maturity_level === "kids"
    && h(".page", h("h1", heading), state("lock", t("This page is for grown-ups"), h("a.button.primary", {href: "/profiles"}, t("Switch profile"))))
}

export async function account() {
  const closed = forGrownUps(t("Account"))
  if (closed) return closed
  const asked = ["/account", "/sessions", "/streams"].map(address => ask("GET", address))
  const [news, own, {sessions}, {streams}] = await Promise.all([newsState(), ...asked])
  return h(".page.narrow", h("h1", t("Account")), own.email_bounce && bounceBanner(), membership(own),
    part(t("Playing now"), streams.length ? h("ul.lines", await Promise.all(streams.map(one => stream(one, reload)))) : h("p.hint", t("Nothing is playing."))),
    devices(sessions), preferences(own), (news.is_offered || news.wants_news) && part(t("News"), newsSettings(news)),
    privacy(own.has_billing))
}

/** The built-in plans' names are translated. */
export function planName({plan, plan_name}) {
  if (plan_name && plan_name.toLowerCase() !== plan) return plan_name
  return {basic: t("Basic plan"), standard: t("Standard plan"), premium: t("Premium plan")}[plan]
}

export function planWords({max_streams, max_lines}) {
  const picture = max_lines >= 2160 ? "4K" : `${max_lines}p`
  return max_streams === 1 ? t("One screen at a time, up to {0}", picture) : t("{0} screens at a time, up to {1}", max_streams, picture)
}

function membership({email, plan, has_billing, pending_email: pending, ...limits}) {
  return part(t("Membership"), h("ul.lines",
    line(planName({plan, ...limits}) ?? t("No plan yet"), limits.max_streams && planWords(limits), has_billing && h("a.button", {href: "/membership"}, plan ? t("Plan and payment") : t("Choose a plan"))),
    line(said(email), t("Email"), button(t("Change email"), changeEmail)),
    pending && line(said(pending.email),
      pending.is_by_support ? t("Support will switch to this address") : t("Waiting for your confirmation"),
      button(t("Cancel change"), cancelEmailChange)),
    line(t("Password"), null, button(t("Change password"), changePassword))))
}

function changePassword() {
  const fields = [passwordField(t("Current password")), newPasswordField(t("New password"), "new_password"), h("p.hint", t("Your other devices will be signed out."))]
  formDialog(t("Change password"), fields, t("Save"), async values => {
    await ask("PUT", "/password", values)
    notice(t("Your password is changed."))
    reload()
  })
}

/** What plays elsewhere, with a button that ends it. */
export async function stream({stream_id, device, video_id}, then, label = t("Stop")) {
  const {title} = await askFor("GET", path`/titles/${video_id}`, {fields: "title"}).catch(() => ({}))
  return line(said(device), said(title), button(label, async () => {
    await ask("DELETE", `/streams/${stream_id}`)
    then()
  }))
}

function devices(sessions) {
  const end = async address => {
    await ask("DELETE", address)
    reload()
  }
  const everywhere = async () => {
    await ask("DELETE", "/sessions")
    await signOut()
  }
  return part(t("Devices"), h("ul.lines", sessions.map(one => line(said(one.device), one.is_this ? t("This device") : t("Last used {0}", date(one.used_at_ms)),
    !one.is_this && button(t("Sign out"), () => end(`/sessions/${one.session_id}`), t("Sign out {0}", one.device))))),
  h(".actions", button(t("Sign out everywhere"), everywhere)))
}

function preferences({country}) {
  const letters = [..."ABCDEFGHIJKLMNOPQRSTUVWXYZ"]
  // The browser knows their names, and some codes that are old or no country's.
  const countries = letters.flatMap(a => letters.map(b => a + b)).filter(code => !/^(E[AUZ]|Q[M-Z]|UN|X|ZZ|AC|C[PQ]|DG|IC|TA)/.test(code))
    .filter(code => new Intl.Locale("und", {region: code}).region === code).map(code => [code, nameOf("region", code)])
    .filter(([code, name]) => code !== name).sort((a, b) => a[1].localeCompare(b[1], language))
  return part(t("Preferences"),
    h(".pair", select(t("Language"), "language", Object.entries(LANGUAGES), language, orSay(changeLanguage)),
      select(t("Country"), "country", [...country ? [] : [["", "–"]], ...countries], country, orSay(async chosen => {
        await ask("PUT", "/account/country", {country: chosen})
        notice(t("Saved"))
      }))),
    !isTelevision && choices(t("Appearance"), [[null, t("Like this device")], ["light", t("Light")], ["dark", t("Dark")]], kept.get("theme"), paint),
    h(".actions", h("a.button", {href: "/profiles?manage"}, t("Manage profiles")), h("a.button", {href: "/history"}, t("History"))))
}

async function changeLanguage(chosen) {
  const {profile_id, name, avatar_url, is_locked} = session.profile
  const save = async ({password} = {}) => {
    await ask("PUT", `/profiles/${profile_id}`, {name, avatar_url, language: chosen, password})
    await ask("PUT", "/account/language", {language: chosen})
    watchAs({...session.profile, language: chosen, menu_language: chosen})
    reload()
  }
  if (is_locked) formDialog(t("Language"), [h("p", t("This profile is locked with a PIN."), " ", t("For this we need the account’s password.")), passwordField(t("Account password"))], t("Save"), save)
  else await save()
}

function privacy(hasBilling) {
  const erase = () => formDialog(t("Delete your account?"),
    [h("p", t("All profiles, lists and history are erased, for good. This can’t be undone.")),
      hasBilling && h("p", t("Your membership ends at once, and any credit is lost.")), passwordField(t("Account password"))],
    t("Delete for good"), async values => {
      await ask("POST", "/account/erasure", values)
      await signOut()
    }, {isDanger: true})
  return part(t("Your data"), h("ul.lines",
    line(t("Take a copy"), t("All that we know about you, as one file."), button(t("Download"), download)),
    line(t("Leave {service}"), t("Erases your account and everything in it."), button(t("Delete account"), erase))))
}

async function download() {
  const data = await ask("GET", "/account/data")
  // A long history comes in parts.
  for (const own of data.viewing_history ?? []) {
    while (own.continues_before_ms) {
      const older = (await ask("GET", `/account/data?before_ms=${own.continues_before_ms}`)).viewing_history.find(one => one.profile_id === own.profile_id)
      Object.assign(own, {watched: [...own.watched, ...older.watched], continues_before_ms: older.continues_before_ms})
    }
  }
  while (data.playback_decisions_continue_before_ms) {
    const older = await ask("GET", `/account/data?before_ms=${data.playback_decisions_continue_before_ms}`)
    data.playback_decisions = data.playback_decisions.concat(older.playback_decisions)
    data.playback_decisions_continue_before_ms = older.playback_decisions_continue_before_ms
  }
  const href = URL.createObjectURL(new Blob([JSON.stringify(data, null, 2)], {type: "application/json"}))
  h("a", {href, download: `${brand.fileName}-data.json`}).click()
  setTimeout(() => URL.revokeObjectURL(href), 60_000)
}

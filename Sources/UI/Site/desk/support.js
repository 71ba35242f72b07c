// @ts-check
// Support's screen: one customer's account. Each look is audited, so nothing is polled. The email address stays out of
// the page's URL, and so out of the browser's history.
import {fill, h} from "../frame/dom.js"
import {field, form} from "../frame/forms.js"
import {ask, describe, unlessMissing} from "../staff/api.js"
import {column, hint, table} from "../staff/parts.js"
import {billingPanels} from "./billing.js"
import {decisionTable} from "./decisions.js"
import {button, capitalized, moment, page, path, prompt, section} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

let chosen = ""

/** The screen opens with this account the next time. @param {string} email */
export function chooseAccount(email) {
  chosen = email
}

export function supportScreen() {
  const content = h(".stack")

  /** @param {string} email */
  async function show(email) {
    const route = path`/accounts/${email}`
    const account = await ask("GET", route)
    const [decisions, billing] = await Promise.allSettled([
      ask("GET", `/playback-decisions/${account.user_id}`),
      ask("GET", `/billing/accounts/${account.user_id}`).catch(unlessMissing),
    ])
    const refresh = () => show(email).catch(error =>
      // An old list of refunds must not pass for the current one.
      fill(content, h("p.alert", {role: "alert"}, `Find the account again. ${error.message}`)))
    fill(content, devices(email, account, route, refresh),
      section("Playback requests", outcome(decisions, decisionTable)),
      outcome(billing, books => billingPanels(account.user_id, books, refresh)))
  }

  const search = form(field("Email address", "email", {type: "email", autofocus: true, autocomplete: "off"}),
    "Find the account", (/** @type {Json} */ {email}) => {
      fill(content)
      return show(email.trim())
    }, {describe})
  search.noValidate = true
  search.elements.email.value = chosen
  if (chosen) show(chosen).catch(error => fill(content, h("p.alert", {role: "alert"}, error.message)))
  chosen = ""
  return page("Support", null, h("section.panel.finder", search), content)
}

/** @param {PromiseSettledResult<any>} result @param {(value: any) => unknown} draw */
const outcome = (result, draw) => result.status === "fulfilled"
  ? draw(result.value) : h("p.alert", result.reason.message)

/** @param {string} email @param {Json} account @param {string} route @param {() => void} refresh */
function devices(email, account, route, refresh) {
  /** @param {Json[]} list @param {Json} device */
  const of = (list, device) => list.filter(item => item.session_id === device.session_id).map(item => item.video_id)
  const signOut = () => prompt("Sign out all devices", h("p", "Their streams end, and each must sign in again."),
    "Sign them out", () => ask("DELETE", `${route}/sessions`).then(refresh), {isDanger: true})
  const accepted = Object.entries(account.accepted ?? {}).map(([name, version]) => `${name} version ${version}`)
  return section("Account and devices",
    h("p", h("b", h("bdi", email))),
    hint(`${capitalized(account.plan || "no plan")} · ${account.country || "No country"} · ${account.user_id}`),
    hint(`Language: ${account.language ?? "not set"} · Accepted at sign-up: ${accepted.join(", ") || "not recorded"}`),
    account.email_bounce && bounce(account.email_bounce, `${route}/bounce`, refresh),
    emailChange(account.pending_email, `${route}/email-change`, refresh),
    table("Devices", [
      column("Device", device => h("bdi.clipped", device.device)),
      column("Last used", device => moment(device.used_at_ms)),
      column("Playing", device => h("span.clipped", of(account.streams, device).join(", "))),
      column("Downloads", device => of(account.downloads, device).length),
    ], account.sessions, "No device is signed in."),
    account.sessions.length > 0 && h(".actions", button("Sign out all devices", "", signOut)))
}

/** @param {Json} bounce @param {string} route @param {() => void} refresh */
const bounce = ({at_ms, reason}, route, refresh) => h(".banner.bad",
  h("p", `An email bounced on ${moment(at_ms)}, so receipts and notices are not sent: `, h("bdi", reason)),
  button("Clear the bounce", "", () => ask("DELETE", route).then(refresh)))

/** @param {Json | undefined} pending @param {string} route @param {() => void} refresh */
function emailChange(pending, route, refresh) {
  const change = () => prompt("Change email address", [
    field("New email address", "to", {type: "email", autocomplete: "off"}),
    hint("Check who is asking first. The old address is told now, and has 48 hours to cancel the change."),
  ], "Change in 48 hours", ({to}) => ask("PUT", route + path`?to=${to}`).then(refresh))
  if (!pending) return h(".actions", button("Change email address", "", change))
  const condition = pending.is_by_support ? "48 hours after the old address is told" : "once the viewer confirms it"
  return [
    h("p", `Changes to ${pending.email} ${pending.due_at_ms ? `on ${moment(pending.due_at_ms)}` : condition}.`),
    h(".actions", button("Cancel the change", "", () => ask("DELETE", route).then(refresh))),
  ]
}

// @ts-check
// Signing in by code (RFC 8628): what the television shows, and the page on which a phone approves it.
import {ask, path} from "../frame/api.js"
import {drawing, fill, h, icon, pause, said} from "../frame/dom.js"
import {field, form} from "../frame/forms.js"
import {Problem, send} from "../frame/net.js"
import {explain, orSay, state} from "../frame/problems.js"
import {reload} from "../frame/router.js"
import {deviceName, signInByCode} from "../frame/session.js"
import {t} from "../frame/texts.js"

const SLOW_DOWN_SECONDS = 5

/**
 * @param {string} passwordPath The other way to sign in.
 * @param {AbortSignal} signal
 * @param {() => Promise<void>} signedIn
 */
export async function codeScreen(passwordPath, signal, signedIn) {
  const panel = h(".pairing")
  const heading = h("h1", t("Sign in with your phone"))
  const usePassword = h("a.button", {href: passwordPath}, t("Use a password instead"))
  /** @param {unknown} problem */
  const fail = problem => {
    const again = h("button.button.primary", {onclick: reload, autofocus: true}, t("Get a new code"))
    fill(panel, h("div", heading, h("p", {role: "alert"}, explain(problem).text), h(".actions", again, usePassword)))
    again.focus()
  }
  try {
    const {value: code} = await send(location.origin, "POST", "/browser/device-codes", {body: {device: deviceName()}})
    const qr = drawing(code.qr_code.size, {d: code.qr_code.path, "shape-rendering": "crispEdges"})
    const steps = h("ol",
      h("li", t("Scan the QR code, or open"), h("strong", code.verification_uri.replace("https://", ""))),
      h("li", t("Confirm this code"), h("strong.user-code", code.user_code)))
    fill(panel, h("div", heading, steps, h(".actions", usePassword)),
      h(".qr", {role: "img", "aria-label": t("QR code")}, qr))
    poll(code, signal).then(() => signal.aborted ? undefined : signedIn()).catch(fail)
  } catch (problem) {
    fail(problem)
  }
  return h(".door", panel)
}

/** @param {{device_code: string, interval: number, expires_in: number}} code @param {AbortSignal} signal */
async function poll({device_code, interval, expires_in}, signal) {
  const deadline = performance.now() + expires_in * 1000
  while (performance.now() < deadline) {
    await pause(interval * 1000, signal)
    if (signal.aborted) return
    try {
      return await signInByCode(device_code)
    } catch (/** @type {any} */ problem) {
      if (problem.kind === "slow-down") interval += SLOW_DOWN_SECONDS
      else if (problem.kind !== "authorization-pending" && !problem.isPassing) throw problem
    }
  }
  throw new Problem("expired-token")
}

/** @param {{query: URLSearchParams}} visit */
export async function activate({query}) {
  const content = h(".approval", {"aria-live": "polite"})
  /** @param {{code: string}} values */
  const lookUp = async ({code}) => {
    if (!/^[a-z\d\s-]{1,16}$/i.test(code)) throw new Problem("user-code")
    fill(content, question(await ask("GET", path`/device-codes/${code}`), content))
  }
  const code = query.get("code")
  const input = field(t("The code on your TV"), "code", {
    value: code, class: "user-code", maxlength: 16, autofocus: true, autocomplete: "off", autocapitalize: "characters",
    spellcheck: "false",
  })
  fill(content, form([input], t("Continue"), lookUp))
  if (code) await lookUp({code}).catch(problem => fill(content.querySelector(".alert"), explain(problem).text))
  return h(".door", h(".panel", h("h1", t("Sign in a TV")), content))
}

/** @param {{user_code: string, device: string, is_same_network: boolean}} request @param {HTMLElement} content */
function question({user_code, device, is_same_network}, content) {
  /** @param {boolean} is_approved */
  const answer = async is_approved => {
    await ask("PUT", path`/device-codes/${user_code}`, {is_approved})
    const home = h("a.button", {href: "/"}, t("Back to Home"))
    fill(content, is_approved
      ? state("check", t("Done. Your TV signs in by itself."), home)
      : state("close", t("That device wasn’t signed in."), home))
    home.focus()
  }
  return [
    h(".asker", icon("television"), h("span.name", said(device)), h("strong.user-code", user_code)),
    h("p", t("It gets access to your account. Approve only a device in front of you that shows this code.")),
    !is_same_network && h("p.banner", t("This device is on another network. If someone sent you the code, decline.")),
    form([], t("Approve"), () => answer(true)),
    h("button.button", {onclick: orSay(() => answer(false))}, t("Decline")),
  ]
}

// @ts-check
// What the console and the desk have around their screens: the sign-in, the session and the navigation.
import {fill, h} from "../frame/dom.js"
import {field, form} from "../frame/forms.js"
import {notice} from "../frame/notice.js"
import {describe, may, resume, session, signIn, signOut, useToken} from "./api.js"
import {hint} from "./parts.js"
import {credentials, ENROL, enrol} from "./totp.js"

/** @typedef {import("./api.js").Json} Json */
/**
 * @typedef {object} Place
 * @property {string} path
 * @property {string} name
 * @property {(signal: AbortSignal) => HTMLElement} show The signal ends when the screen is left.
 * @property {string[]} [roles] The scopes of which a member needs one to see it.
 * @property {string} [under] For a screen that the navigation does not list, the path of the one that leads to it.
 */
/**
 * @typedef {object} App
 * @property {string} name
 * @property {Place[]} places The first is at the app's root.
 * @property {() => unknown[] | undefined} refusal Why this member sees no screen.
 * @property {boolean} [takesTokens]
 */

const header = document.querySelector("header")
const main = document.querySelector("main")
let visit = new AbortController()
/** @type {App} */
let app

/** @param {App} started */
export function start(started) {
  app = started
  addEventListener("popstate", () => show())
  addEventListener("click", event => {
    const link = event.target instanceof Element && event.target.closest(`a[href^='${app.places[0].path}']`)
    if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return
    event.preventDefault()
    go(link.getAttribute("href") ?? "")
  })
  // The first click may have put another button under the pointer.
  addEventListener("click", event => {
    if (event.detail < 2 || !(event.target instanceof Element && event.target.closest("button"))) return
    event.preventDefault()
    event.stopPropagation()
  }, {capture: true})
  session.onEnd = () => show("Your session has ended. Sign in again.")
  resume().then(() => show(), error => show(error.status === 403 ? "" : error.message))
}

/** @param {string} url @param {{isRedirect?: boolean}} options */
export function go(url, {isRedirect = false} = {}) {
  if (isRedirect) history.replaceState(null, "", url)
  else history.pushState(null, "", url)
  show()
}

const openPlaces = () => app.places.filter(({roles}) => roles?.some(may) ?? true)

/** @param {string} [reason] Why the session has ended. */
function show(reason = "") {
  visit.abort()
  visit = new AbortController()
  for (const dialog of document.querySelectorAll("dialog")) dialog.close()
  const open = openPlaces()
  const place = open.find(({path}) => path === location.pathname) ?? open[0] ?? app.places[0]
  const refusal = session.token ? app.refusal() : undefined
  document.title = `${session.token ? place.name : "Sign in"} · Marquee ${app.name.toLowerCase()}`
  drawHeader(session.token && !refusal ? place : undefined)
  if (!session.token) fill(main, signInPage(reason))
  else if (refusal) fill(main, h(".state", refusal))
  else fill(main, place.show(visit.signal))
  scrollTo(0, 0)
  const focused = main?.querySelector("[autofocus]") ?? main?.querySelector("h1")
  if (focused instanceof HTMLElement) focused.focus({preventScroll: true})
}

/** @param {Place | undefined} current */
function drawHeader(current) {
  function leave() {
    signOut().catch(error => notice(`The session may still be open. ${error.message}`))
    show()
  }
  const links = openPlaces().filter(place => !place.under).map(({path, name}) =>
    h("a", {href: path, "aria-current": path === (current?.under ?? current?.path) && "page"}, name))
  fill(header, h("a.brand", {href: app.places[0].path}, "Marquee"),
    current && links.length > 1 && h("nav", {"aria-label": "Main"}, links),
    session.token && [h("span.hint.member", session.name), h("button.button.small", {onclick: leave}, "Sign out")])
}

/** @param {string} reason Why the last session has ended, or empty. */
function signInPage(reason) {
  const {fields, submit} = credentials(values => signIn(values).then(() => show(), error => {
    if (error.status === 503 && app.takesTokens) error.message += " Without a quorum, sign in with a token."
    throw error
  }))
  const byPassword = form(fields, "Sign in", submit, {describe})
  return h(".door", h(".panel", h("h1", app.name), reason && h("p.alert", {role: "alert"}, reason), byPassword,
    h("button.button.small", {onclick: enrol}, ENROL),
    app.takesTokens && h("details", h("summary", "Sign in with a token"), tokenForm())))
}

const tokenForm = () => form([
  hint("A password cannot be checked without a quorum. This prints a token:"),
  h("code", "marquee token --scope operations --secret-file FILE"),
  field("Token", "token", {type: "password", autocomplete: "off"}),
], "Use the token", (/** @type {Json} */ values) => useToken(values.token.trim()).then(() => show()), {describe})

// @ts-check
// The console's frame: the session, the navigation, and the feeds that every screen shares.
import {fill, h} from "../frame/dom.js"
import {notice} from "../frame/notice.js"
import {isOperator, isReadOnly, resume, session, signOut} from "./api.js"
import {Feed, patch} from "./live.js"
import {nodes} from "./nodes.js"
import {now} from "./now.js"
import {consoleLink} from "./parts.js"
import {requests} from "./requests.js"
import {signInPage} from "./sign-in.js"
import {viewing} from "./viewing.js"
import {work} from "./work.js"

/** @typedef {import("./api.js").Json} Json */

const SCREENS = [
  {path: "/console", name: "Now", make: now},
  {path: "/console/nodes", name: "Nodes", make: nodes},
  {path: "/console/work", name: "Work", make: work},
  {path: "/console/requests", name: "Requests", make: requests},
  {path: "/console/viewing", name: "Viewing", make: viewing},
]
const header = document.querySelector("header")
const main = document.querySelector("main")
const ring = new Feed("/ring", 5)
// It is cheap, so it is the one that notices a node's death.
const availability = new Feed("/availability", 1, (next, last) => {
  if (last && String(next.down_nodes) !== String(last.down_nodes)) ring.refresh()
  return next
})
let visit = new AbortController()

/** @param {string} [reason] Why the session has ended. */
function show(reason = "") {
  visit.abort()
  visit = new AbortController()
  for (const dialog of document.querySelectorAll("dialog")) dialog.close()
  const screen = SCREENS.find(({path}) => path === location.pathname) ?? SCREENS[0]
  document.title = `${session.token ? screen.name : "Sign in"} · Marquee console`
  drawHeader(screen.path)
  if (!session.token) {
    fill(main, signInPage(reason, () => show()))
  } else if (!isOperator()) {
    fill(main, h(".state", h("h1", "The console is for operators"),
      h("p", `${session.name} does not have the role operator. An operator can add it with marquee staff add.`)))
  } else {
    showScreen(screen, visit.signal)
  }
  const focused = main?.querySelector("[autofocus], h1")
  if (focused instanceof HTMLElement) focused.focus({preventScroll: true})
}

/** @param {typeof SCREENS[number]} screen @param {AbortSignal} signal */
function showScreen({name, make}, signal) {
  const {feeds, draw, actions} = make({ring, availability, redraw})
  const page = () => h(".page", h(".heading", h("h1", {tabindex: -1}, name), h(".actions", actions?.())),
    h(".banners", {role: "status"}, banners()), draw())
  const shown = page()
  function redraw() {
    patch(shown, page())
  }
  fill(main, shown)
  scrollTo(0, 0)
  for (const feed of [availability, ring, ...feeds]) feed.run(signal, redraw)
}

function banners() {
  if (availability.failure?.status === 0) {
    /** @type {Json[]} */
    const others = ring.value?.nodes.filter((/** @type {Json} */ node) =>
      node.status === "up" && node.host_id !== ring.value?.host_id) ?? []
    const own = ring.value?.nodes.find((/** @type {Json} */ node) => node.host_id === ring.value?.host_id)
    const cause = own?.state === "leaving" ? "was leaving, and stops once it has left" : "does not answer"
    return h(".banner.bad", h("p", `This node ${cause}. The figures below are out of date. `,
      others.length > 0 && "Other nodes’ consoles:", others.slice(0, 5).map(node => [" ", consoleLink(node.address)])))
  }
  return isReadOnly() && h(".banner", h("p", "Read-only: your session cannot be confirmed without a quorum."))
}

/** @param {string} current */
function drawHeader(current) {
  function leave() {
    signOut().catch(error => notice(`The session may still be open. ${error.message}`))
    show()
  }
  fill(header, h("a.brand", {href: "/console"}, "Marquee"),
    isOperator() && h("nav", {"aria-label": "Main"},
      SCREENS.map(({path, name}) => h("a", {href: path, "aria-current": path === current && "page"}, name))),
    session.token && [h("span.hint.member", session.name), h("button.button.small", {onclick: leave}, "Sign out")])
}

addEventListener("popstate", () => show())
addEventListener("click", event => {
  const link = event.target instanceof Element && event.target.closest("a[href^='/console']")
  if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return
  event.preventDefault()
  history.pushState(null, "", link.getAttribute("href"))
  show()
})
// The first click may have put another button under the pointer.
addEventListener("click", event => {
  if (event.detail < 2 || !(event.target instanceof Element && event.target.closest("button"))) return
  event.preventDefault()
  event.stopPropagation()
}, {capture: true})
session.onEnd = () => show("Your session has ended. Sign in again.")
resume().then(() => show(), error => show(error.status === 403 ? "" : error.message))

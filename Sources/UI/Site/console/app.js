// @ts-check
// The console: its screens, and the feeds that they share.
import {h} from "../frame/dom.js"
import {isReadOnly, may, session} from "../staff/api.js"
import {start} from "../staff/frame.js"
import {Feed, patch} from "../staff/live.js"
import {consoleLink, nodes} from "./nodes.js"
import {now} from "./now.js"
import {requests} from "./requests.js"
import {viewing} from "./viewing.js"
import {work} from "./work.js"

/** @typedef {import("../staff/api.js").Json} Json */

const SCREENS = [
  {path: "/console", name: "Now", make: now},
  {path: "/console/nodes", name: "Nodes", make: nodes},
  {path: "/console/work", name: "Work", make: work},
  {path: "/console/requests", name: "Requests", make: requests},
  {path: "/console/viewing", name: "Viewing", make: viewing},
]
const store = new Feed("/store", 5)
const ring = new Feed("/ring", 5)
// It is cheap, so it is the one that notices a node's death.
const availability = new Feed("/availability", 1, (next, last) => {
  if (last && String(next.down_nodes) !== String(last.down_nodes)) ring.refresh()
  return next
})

/** @param {typeof SCREENS[number]} screen @param {AbortSignal} signal */
function showScreen({name, make}, signal) {
  const {feeds, draw, actions} = make({ring, availability, store, redraw})
  const page = () => h(".page", h(".heading", h("h1", {tabindex: -1}, name), h(".actions", actions?.())),
    h(".banners", {role: "status"}, banners()), draw())
  const shown = page()
  function redraw() {
    patch(shown, page())
  }
  for (const feed of [availability, ring, store, ...feeds]) feed.run(signal, redraw)
  return shown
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
  return [
    isReadOnly() && h(".banner", h("p", "Read-only: your session cannot be confirmed without a quorum.")),
    store.value?.is_external && h(".banner", h("p", "The services’ data is in an external store. Figures about ranges,"
      + " statements, tables, repairs and backups describe only the embedded store.")),
  ]
}

function refusal() {
  if (may("operations") || isReadOnly()) return undefined
  return [h("h1", "The console is for operators"),
    h("p", `${session.name} does not have the role operator. An operator can add it with marquee staff add.`)]
}

start({
  name: "Console", takesTokens: true, refusal,
  places: SCREENS.map(screen => ({...screen, show: signal => showScreen(screen, signal)})),
})

// @ts-check
// The launch checklist, and the frame of the screens that it leads to.
import {h} from "../frame/dom.js"
import {hint, status} from "../staff/parts.js"
import {livePanel, page} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

const TABS = {launch: "Checklist", identity: "Identity", legal: "Legal pages", languages: "Languages"}
/** @type {Record<string, string>} */
const SCREENS = {identity: "/desk/identity", legal: "/desk/legal", prices: "/desk/plans"}

/** @param {keyof TABS} tab @param {...unknown} content */
export const launchPage = (tab, ...content) => page("Launch", null,
  h("nav.actions.launch-tabs", {"aria-label": "Launch"}, Object.entries(TABS).map(([key, name]) =>
    h("a.chip", {href: `/desk/${key}`, "aria-current": key === tab && "page"}, name))),
  content)

/** @param {string[]} texts */
export const warnings = texts => texts.map(text => h("p.banner", text))

/** @param {string} text With commands between backticks. */
const withCode = text => text.split("`").map((part, index) => index % 2 ? h("code", part) : part)

/** @param {Json} item */
function line({id, name, is_done: isDone, detail, remedy}) {
  const verb = isDone ? "Change" : "Set up"
  return h("li", status(isDone ? "Done" : "To do", isDone ? "good" : "warn"),
    h(".text", h("b", name), hint(detail, remedy && !SCREENS[id] && [" ", withCode(remedy)])),
    SCREENS[id] && h("a.button.small", {href: SCREENS[id], "aria-label": `${verb} ${name.toLowerCase()}`}, verb))
}

/** @param {Json} checklist */
function draw({items, is_ready: isReady}) {
  const done = items.filter((/** @type {Json} */ item) => item.is_done).length
  return [hint(isReady ? "Everything is in place." : `${done} of ${items.length} done`),
    h("ul.lines.launch-steps", items.map(line))]
}

/** @param {AbortSignal} signal */
export const launchScreen = signal =>
  launchPage("launch", livePanel("Before you open", "/launch", 5, draw, signal).element)

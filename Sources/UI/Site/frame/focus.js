// A remote control has arrows: each arrow leads to the nearest thing that lies that way.
import {isTelevision} from "../tv/layout.js"
import {isCalm} from "./dom.js"

const DIRECTIONS = {ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1]}
/** A remote has its own keys for the volume, whose slider would keep the arrows. */
const STOPS = "a[href], button, input:not(.volume), select"

export function steerByArrows() {
  addEventListener("keydown", event => {
    const direction = DIRECTIONS[event.key]
    if (!direction || event.defaultPrevented || event.altKey || event.metaKey || event.shiftKey || keeps(event.target, direction)) return
    const next = withinCard(event.target, direction) ?? nearest(event.target, direction)
    if (next || isTelevision) event.preventDefault()
    if (!next) return
    next.focus({preventScroll: true})
    const behavior = isCalm() ? "auto" : "smooth"
    if (isTelevision && next.closest("header, .billboard, .letters")) scrollTo({top: 0, behavior})
    else next.scrollIntoView({block: direction[1] ? "center" : "nearest", inline: "nearest", behavior})
  })
}

/** Where a remote control starts on a page. */
export const firstStop = () => nearest(document.body, DIRECTIONS.ArrowDown)

/** Whether a control has its own use for the arrow. */
function keeps(element, [across]) {
  if (!across) return false
  if (element.type === "range") return true
  if (!element.matches("input:not([type=radio]):not([type=checkbox])") || !element.value) return false
  return element.selectionStart !== (across < 0 ? 0 : element.value.length)
}

/**
 * A card's button overlaps its link, so it lies in no direction from it. On a television it counts as above.
 * @param {Element} from
 * @param {number[]} direction
 */
function withinCard(from, [, down]) {
  if (!isTelevision || !down) return null
  const other = from.closest(".card")?.querySelector(down < 0 ? "button" : "a")
  return other === from ? null : other
}

function nearest(from, [across, down]) {
  const within = document.querySelector("dialog[open]") ?? document
  const stops = [...within.querySelectorAll(STOPS)].filter(one =>
    one !== from && one.tabIndex >= 0 && !one.disabled && one.getClientRects().length > 0 && getComputedStyle(one).visibility === "visible")
  if (!from.matches(STOPS)) return stops.find(one => one.closest("main, dialog")) ?? stops[0]
  // The header stays on the screen, and yet stands above everything.
  const box = element => {
    const {x, y, width, height} = element.getBoundingClientRect()
    const top = y + (!isTelevision && element.closest("body > header") ? 0 : scrollY)
    return across ? {start: x, size: width, side: top, breadth: height} : {start: top, size: height, side: x, breadth: width}
  }
  const here = box(from)
  let best = {cost: Infinity}
  for (const stop of stops) {
    const there = box(stop)
    const ahead = across + down > 0 ? there.start - here.start - here.size : here.start - there.start - there.size
    const aside = Math.max(0, there.side - here.side - here.breadth, here.side - there.side - there.breadth)
    // The on-screen keyboard is a column beside the results: only Left and Right cross over, from any height.
    const crosses = Boolean(from.closest(".letters")) !== Boolean(stop.closest(".letters")) && ![from, stop].some(one => one.closest("header"))
    if (crosses && (down || stop.matches("input"))) continue
    if (ahead < -Math.min(here.size, there.size) / 2 || across && aside > 0 && within === document && !crosses) continue
    const cost = Math.max(0, ahead) + aside / 4 + Math.abs(there.side - here.side) / 20
    if (cost < best.cost) best = {cost, stop}
  }
  return best.stop
}

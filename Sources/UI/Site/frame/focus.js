// A remote control has arrows and a way back: each arrow leads to the nearest thing that lies that way.
import {isCalm} from "./dom.js"

const DIRECTIONS = {ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1]}
/** A remote has its own keys for the volume, whose slider would keep the arrows. */
const STOPS = "a[href], button, input:not(.volume), select"

export function steerByArrows() {
  addEventListener("keydown", event => {
    if (["BrowserBack", "GoBack"].includes(event.key)) return history.back()
    const direction = DIRECTIONS[event.key]
    if (!direction || event.defaultPrevented || event.altKey || event.metaKey || event.shiftKey || keeps(event.target, direction)) return
    const next = nearest(event.target, direction)
    if (!next) return
    event.preventDefault()
    next.focus({preventScroll: true})
    next.scrollIntoView({block: direction[1] ? "center" : "nearest", inline: "nearest", behavior: isCalm() ? "auto" : "smooth"})
  })
}

/** Whether a control has its own use for the arrow. */
function keeps(element, [across]) {
  if (!across) return false
  if (element.type === "range") return true
  if (!element.matches("input:not([type=radio], [type=checkbox])") || !element.value) return false
  return element.selectionStart !== (across < 0 ? 0 : element.value.length)
}

function nearest(from, [across, down]) {
  const within = document.querySelector("dialog[open]") ?? document
  const stops = [...within.querySelectorAll(STOPS)].filter(one =>
    one !== from && one.tabIndex >= 0 && !one.disabled && one.checkVisibility({visibilityProperty: true}))
  if (!from.matches(STOPS)) return stops.find(one => one.closest("main, dialog")) ?? stops[0]
  // The header stays on the screen, and yet stands above everything.
  const box = element => {
    const {x, y, width, height} = element.getBoundingClientRect()
    const top = y + (element.closest("body > header") ? 0 : scrollY)
    return across ? {start: x, size: width, side: top, breadth: height} : {start: top, size: height, side: x, breadth: width}
  }
  const here = box(from)
  let best = {cost: Infinity}
  for (const stop of stops) {
    const there = box(stop)
    const ahead = across + down > 0 ? there.start - here.start - here.size : here.start - there.start - there.size
    const aside = Math.max(0, there.side - here.side - here.breadth, here.side - there.side - there.breadth)
    if (ahead < -Math.min(here.size, there.size) / 2 || across && aside > 0 && within === document) continue
    const cost = Math.max(0, ahead) + aside / 4 + Math.abs(there.side - here.side) / 20
    if (cost < best.cost) best = {cost, stop}
  }
  return best.stop
}

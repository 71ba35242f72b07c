// Elements are made here, and never from text: whatever a title or a name says is shown as it stands.

/** `h("a.card.wide", {href}, child, ...)`. `onclick` listens, `--name` is a CSS property; what is false or null is left out. */
export function h(selector, ...children) {
  const [tag, ...classes] = selector.split(".")
  const element = document.createElement(tag || "div")
  if (classes.length) element.className = classes.join(" ")
  const attributes = children[0]?.constructor === Object ? children.shift() : {}
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith("on")) element.addEventListener(name.slice(2), value)
    else if (name.startsWith("--")) element.style.setProperty(name, value)
    else if (value !== false && value != null) element.setAttribute(name, value === true ? "" : value)
  }
  return fill(element, children)
}

export function fill(element, ...children) {
  element.replaceChildren(...children.flat(9).filter(child => child || child === 0))
  return element
}

/** Somebody else's words, which may run from right to left. */
export const said = text => h("bdi", text)

export function drawing(box, ...paths) {
  const make = (tag, attributes) => {
    const element = document.createElementNS("http://www.w3.org/2000/svg", tag)
    for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value)
    return element
  }
  return fill(make("svg", {viewBox: `0 0 ${box} ${box}`, "aria-hidden": "true"}), paths.map(path => make("path", path)))
}

const circle = (x, y, r) => `M${x - r} ${y}a${r} ${r} 0 1 0 ${2 * r} 0a${r} ${r} 0 1 0 ${-2 * r} 0`
const THUMB = "M7 11v9H4v-9zM7 11l4-7c2 0 3 1 2.5 3L13 10h5.5c1.3 0 2 1 1.7 2.2l-1.4 6C18.5 19.3 17.8 20 16.6 20H7"
const SPEAKER = "M4 9.5v5h3.5L12 19V5L7.5 9.5z"
const TEN = "M9 11l1.2-1v5.5M14.3 10c-2 0-2 5.5 0 5.5s2-5.5 0-5.5"
const ICONS = {
  play: "M7 4.5v15l12.5-7.5z", pause: "M6.5 5h3v14h-3zM14.5 5h3v14h-3z", next: "M5 5.5v13l10-6.5zM19 5v14",
  back: "M20 12H4M10 6l-6 6 6 6", left: "M15 5l-7 7 7 7", right: "M9 5l7 7-7 7", close: "M6 6l12 12M18 6L6 18",
  again: "M5.5 7.5A8.5 8.5 0 1 1 3.5 13M5 3.5V8h4.5", plus: "M12 5v14M5 12h14", check: "M5 12.5l4.5 4.5L19 7.5", up: THUMB, down: THUMB,
  search: circle(10.5, 10.5, 6.5) + "M15.5 15.5L20 20", info: circle(12, 12, 9) + "M12 11v5.5M12 7.5v.1",
  lock: "M6 11h12v9H6zM8.5 11V8a3.5 3.5 0 0 1 7 0v3", edit: "M4 20l1-4.5L16 4.5l3.5 3.5-11 11z",
  rewind: "M5.5 7.5A8.5 8.5 0 1 1 3.5 13M5 3.5V8h4.5" + TEN, forward: "M18.5 7.5A8.5 8.5 0 1 0 20.5 13M19 3.5V8h-4.5" + TEN,
  sound: SPEAKER + "M15.5 9a4.5 4.5 0 0 1 0 6M18 6a8.5 8.5 0 0 1 0 12", muted: SPEAKER + "M16 9.5l5 5M21 9.5l-5 5",
  subtitles: "M3 5h18v14H3zM7 12h3M13 12h4M7 15.5h6M16 15.5h1", inset: "M3 5h18v14H3zM12.5 12H18v4h-5.5z",
  settings: "M4 7h8M17 7h3M4 17h3M12 17h8" + circle(14.5, 7, 2.5) + circle(9.5, 17, 2.5),
  full: "M4 9V4h5M15 4h5v5M20 15v5h-5M9 20H4v-5", film: "M3 5h18v14H3zM7 5v14M17 5v14M3 10h4M3 14h4M17 10h4M17 14h4",
  home: "M4 11l8-7 8 7v9h-5.5v-6h-5v6H4z", television: "M3 5h18v12H3zM8 20.5h8", bin: "M4.5 7h15M9.5 7V4h5v3M6.5 7l1 13h9l1-13",
  download: "M12 4v11M7.5 11l4.5 4.5 4.5-4.5M5 20h14", downloaded: "M6.5 10.5l4 4L18 6M5 20h14",
  erase: "M9 5h12v14H9l-6-7zM12 9.5l5 5M17 9.5l-5 5", airplay: "M6 17H3V5h18v12h-3M12 14l5 6H7z",
  cast: "M3 8V5h18v14h-7M3 11.5a7.5 7.5 0 0 1 7.5 7.5M3 15a4 4 0 0 1 4 4M3 19h.1",
  bell: "M6 17v-6a6 6 0 0 1 12 0v6l1.5 1.5h-15zM10.5 21h3", more: circle(5, 12, 1) + circle(12, 12, 1) + circle(19, 12, 1),
  unwatched: circle(12, 12, 8), episodes: "M3 9h14v11H3zM6 6h14v10",
  cloud: "M7 18a4.5 4.5 0 0 1-.5-9A6 6 0 0 1 18 10.5 3.8 3.8 0 0 1 17.5 18zM4 3.5l17 17",
}

export function icon(name) {
  const made = drawing(24, {d: ICONS[name]})
  made.classList.add("icon")
  made.dataset.name = name
  return made
}

/** A button that is a picture alone. */
export function iconButton(name, label, onclick, more = {}) {
  return relabel(h("button.round", {type: "button", onclick, ...more}), name, label)
}

export function relabel(button, name, label) {
  if (button.title === label) return button
  button.title = label
  button.setAttribute("aria-label", label)
  button.dataset.icon = name
  return fill(button, icon(name))
}

export const isCalm = () => matchMedia("(prefers-reduced-motion: reduce)").matches

/** Ends early, and well, when the signal says so. */
export function pause(milliseconds, signal) {
  return new Promise(resolve => {
    const end = () => {
      clearTimeout(timer)
      signal?.removeEventListener("abort", end)
      resolve()
    }
    const timer = setTimeout(end, signal?.aborted ? 0 : milliseconds)
    signal?.addEventListener("abort", end)
  })
}

export function every(milliseconds, signal, act) {
  const timer = setInterval(() => signal.aborted ? clearInterval(timer) : act(), milliseconds)
}

/** What this browser remembers; where it may not, nothing is. */
const storage = area => ({
  get(name) {
    try { return JSON.parse(window[area].getItem(name)) } catch { return null }
  },
  remove(name) {
    try { window[area].removeItem(name) } catch { /* There is nothing to remove. */ }
  },
  set(name, value) {
    try { window[area].setItem(name, JSON.stringify(value)) } catch { /* It lasts as long as the page. */ }
  },
})
export const kept = storage("localStorage")
export const keptInTab = storage("sessionStorage")

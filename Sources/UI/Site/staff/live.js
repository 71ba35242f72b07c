// @ts-check
// Keeps a screen up to date: polls its routes, and patches the document so that focus, selection and scrolling stay.
import {pause} from "../frame/dom.js"
import {backOff} from "../frame/retry.js"
import {ask, Refusal} from "./api.js"

/** @typedef {import("./api.js").Json} Json */

/** One route that is polled. It keeps its last value while it fails. */
export class Feed {
  /** @type {Json | undefined} */
  value
  /** @type {Refusal | undefined} */
  failure
  /** @type {import("./api.js").Options} */
  options = {}
  #wait = new AbortController()

  /**
   * @param {string | ((last: Json | undefined) => string)} path
   * @param {number} seconds
   * @param {(next: Json, last: Json | undefined) => Json} merge
   */
  constructor(path, seconds, merge = next => next) {
    this.path = path
    this.seconds = seconds
    this.merge = merge
  }

  /** Polls again at once. */
  refresh() {
    this.#wait.abort()
  }

  /** A hidden tab does not poll. @param {AbortSignal} signal @param {() => void} onChange */
  async run(signal, onChange) {
    for (let failures = 0; !signal.aborted;) {
      this.#wait = new AbortController()
      if (!document.hidden) await this.#poll()
      if (!signal.aborted) onChange()
      failures = this.failure ? failures + 1 : 0
      if (failures) await backOff(failures, this.failure, this.#wait.signal)
      else await pause(document.hidden ? 1000 : this.seconds * 1000, this.#wait.signal)
    }
  }

  async #poll() {
    try {
      const path = typeof this.path === "string" ? this.path : this.path(this.value)
      const next = await ask("GET", path, undefined, this.options)
      this.value = this.merge(next, this.value)
      this.failure = undefined
    } catch (error) {
      if (!(error instanceof Refusal)) throw error
      this.failure = error
    }
  }
}

/**
 * Makes `shown` look like `wanted`. An element that stays keeps its listeners, so give it a `data-key` that names
 * everything that they depend on.
 * @param {ChildNode} shown @param {ChildNode} wanted
 */
export function patch(shown, wanted) {
  if (shown instanceof Text && wanted instanceof Text) {
    if (shown.data !== wanted.data) shown.data = wanted.data
    return
  }
  if (!isElement(shown) || !isElement(wanted) || shown.tagName !== wanted.tagName
    || shown.dataset.key !== wanted.dataset.key) return shown.replaceWith(wanted)
  if (shown.dataset.owned !== undefined) return
  patchAttributes(shown, wanted)
  const old = [...shown.childNodes]
  const fresh = [...wanted.childNodes]
  fresh.forEach((child, index) => index < old.length ? patch(old[index], child) : shown.append(child))
  for (const child of old.slice(fresh.length)) child.remove()
}

/** @param {Node} node @returns {node is HTMLElement | SVGElement} */
const isElement = node => node instanceof HTMLElement || node instanceof SVGElement

/** @param {HTMLElement | SVGElement} shown @param {HTMLElement | SVGElement} wanted */
function patchAttributes(shown, wanted) {
  for (const name of new Set([...shown.getAttributeNames(), ...wanted.getAttributeNames()])) {
    const value = wanted.getAttribute(name)
    // The reader opens and closes details.
    if (name === "open" || value === shown.getAttribute(name)) continue
    // The content security policy refuses a style attribute.
    if (name === "style") shown.style.cssText = wanted.style.cssText
    else if (value === null) shown.removeAttribute(name)
    else shown.setAttribute(name, value)
  }
}

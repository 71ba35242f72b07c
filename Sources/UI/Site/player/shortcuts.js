// @ts-check
// The player's keys, on a keyboard or a remote control.
import {isTelevision} from "../tv/layout.js"
import {keyName} from "../tv/remote.js"

/** @type {Record<string, number>} */
const DIRECTIONS = {ArrowLeft: -1, j: -1, MediaRewind: -1, ArrowRight: 1, l: 1, MediaFastForward: 1}

/** Whether the focused element has its own use for the key. @param {Element} element @param {string} key */
function needsKey(element, key) {
  if (!element.matches("a, button, input") || element.closest(".rail")) return false
  // These buttons cover a video that has stopped.
  if (key === " ") return Boolean(element.closest(".over"))
  if (!key.startsWith("Arrow")) return key === "Enter"
  const prompt = element.closest(".prompt")
  // A remote control has no Tab key to reach a prompt's second button.
  return !prompt || (isTelevision && prompt.querySelectorAll("button").length > 1)
}

/**
 * @param {Record<string, (() => void) | undefined>} act
 * @param {import("./seeker.js").Seeker} seeker
 * @param {AbortSignal} signal
 */
export function listenToShortcuts(act, seeker, signal) {
  /** @type {typeof act} */
  const commands = {
    " ": act.toggle, Enter: act.toggle, k: act.toggle, m: act.mute, f: act.fill,
    MediaPlayPause: act.toggle, MediaPlay: act.play, MediaPause: act.pause, MediaTrackNext: act.next,
  }
  addEventListener("keydown", event => {
    const key = keyName(event)
    if (!DIRECTIONS[key] && !commands[key]) return
    if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return
    if (document.querySelector("dialog[open]") || needsKey(/** @type {Element} */ (event.target), key)) return
    event.preventDefault()
    if (DIRECTIONS[key]) seeker.press(DIRECTIONS[key])
    else if (!event.repeat) commands[key]?.()
  }, {signal, capture: true})
  addEventListener("keyup", () => seeker.release(), {signal, capture: true})
}

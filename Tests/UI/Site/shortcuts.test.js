import "./browser.js"
import assert from "node:assert/strict"
import {listenToShortcuts} from "../../../Sources/UI/Site/player/shortcuts.js"

/** What a key does while a control within `parent` has the focus. */
function press(key, parent, more = {}) {
  const listeners = {}
  let result = "default"
  globalThis.addEventListener = (type, listener) => listeners[type] = listener
  listenToShortcuts({toggle: () => result = "toggle"}, {press: () => result = "seek"})
  const target = {matches: () => true, closest: selector => selector === parent ? {} : null}
  listeners.keydown({key, target, preventDefault: () => result = "nothing", ...more})
  return result
}

Deno.test("Space pauses whichever control has the focus, and Enter chooses", () => {
  const results = parent => [" ", "Enter", "ArrowRight"].map(key => press(key, parent))
  assert.deepEqual(results(".prompt"), ["toggle", "default", "seek"])
  assert.deepEqual(results(".buttons"), ["toggle", "default", "default"])
  assert.deepEqual(results(".rail"), ["toggle", "toggle", "seek"])
  assert.deepEqual(results(".over"), ["default", "default", "default"])
})

Deno.test("a held Space does not toggle again, and the browser keeps its shortcuts", () => {
  assert.equal(press(" ", ".prompt", {repeat: true}), "nothing")
  assert.equal(press("ArrowLeft", ".prompt", {altKey: true}), "default")
})

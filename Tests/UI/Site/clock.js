// A manual clock in place of setTimeout, setInterval and performance.now.
import {setImmediate} from "node:timers"

const settle = () => new Promise(resolve => setImmediate(resolve))

/** Starts at 0 with no timers. Returns a function that advances it by some milliseconds. */
export function manualClock() {
  const timers = new Set()
  let now = 0
  performance.now = () => now
  globalThis.clearTimeout = timer => timers.delete(timer)
  globalThis.setTimeout = (act, delay) => {
    const timer = {act, at: now + Math.max(1, delay || 0)}
    timers.add(timer)
    return timer
  }
  globalThis.clearInterval = timer => timers.delete(timer)
  globalThis.setInterval = (act, delay) => {
    const timer = setTimeout(() => {
      timers.add(Object.assign(timer, {at: now + delay}))
      act()
    }, delay)
    return timer
  }
  return async milliseconds => {
    const end = now + milliseconds
    for (;;) {
      await settle()
      const [next] = [...timers].sort((a, b) => a.at - b.at)
      if (!next || next.at > end) break
      timers.delete(next)
      now = next.at
      next.act()
    }
    now = end
  }
}

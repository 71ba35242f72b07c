import assert from "node:assert/strict"
import {listenToGestures} from "../../../Sources/UI/Site/player/gestures.js"
import {Seeker} from "../../../Sources/UI/Site/player/seeker.js"
import {manualClock} from "./clock.js"

function setUp(seconds = 7200) {
  const advance = manualClock()
  const listeners = {}
  const video = {currentTime: 100, clientWidth: 100, addEventListener: (type, listener) => listeners[type] = listener}
  const playback = new AbortController()
  const engine = {video, seconds, signal: playback.signal}
  const seeker = new Seeker(engine)
  const commands = []
  listenToGestures(engine, {toggle: () => commands.push("toggle"), fill: () => commands.push("fill")}, seeker)
  /** Returns the sizes of the steps. */
  async function hold(direction, milliseconds, interval = 50) {
    const steps = new Set()
    for (let held = 0; held < milliseconds; held += interval) {
      const before = seeker.target ?? video.currentTime
      seeker.press(direction)
      steps.add(seeker.target - before)
      await advance(interval)
    }
    return [...steps].filter(Boolean)
  }
  const tap = (offsetX, timeStamp, pointerType = "touch") =>
    listeners.pointerup({offsetX, timeStamp, pointerType, isPrimary: true})
  return {video, seeker, playback, advance, hold, tap, commands, listeners}
}

Deno.test("a held key previews in growing steps at any repeat rate, and seeks on release", async () => {
  for (const interval of [20, 100]) {
    const {video, seeker, hold} = setUp()
    assert.deepEqual([await hold(1, 8000, interval), video.currentTime], [[10, 30, 60, 120], 110])
    seeker.release()
    assert.equal(video.currentTime, 2300)
    assert.deepEqual(await hold(1, 500), [10])
  }
})

Deno.test("a short title has small steps, which stop at its ends", async () => {
  const {seeker, hold} = setUp(300)
  assert.deepEqual([await hold(1, 8000), seeker.target], [[10], 300])
  assert.deepEqual([await hold(-1, 8000), seeker.target], [[-10], 0])
})

Deno.test("a key whose release is lost still seeks, unless playback has ended", async () => {
  const {video, seeker, hold, advance, playback} = setUp()
  await hold(1, 1000)
  await advance(1000)
  assert.deepEqual([video.currentTime, seeker.target], [150, undefined])
  await hold(1, 1000)
  playback.abort()
  await advance(1000)
  assert.equal(video.currentTime, 160)
})

Deno.test("only quick taps on one side seek", () => {
  const {video, tap, commands, listeners} = setUp()
  const taps = [[90, 0, 100], [90, 1000, 100], [90, 1200, 110], [90, 1400, 120], [10, 1600, 120], [10, 1800, 110]]
  for (const [x, time, position] of taps) {
    tap(x, time)
    assert.equal(video.currentTime, position)
  }
  listeners.dblclick()
  assert.deepEqual(commands, [])
})

Deno.test("a double tap in the middle and a double click toggle full screen", () => {
  const {video, tap, commands, listeners} = setUp()
  for (const time of [0, 200]) tap(50, time)
  for (const time of [1000, 1200]) tap(90, time, "mouse")
  listeners.dblclick()
  assert.deepEqual([commands, video.currentTime], [["fill", "toggle", "toggle", "fill"], 100])
})

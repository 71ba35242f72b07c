import "./browser.js"
import assert from "node:assert/strict"
import {watchProgress} from "../../../Sources/UI/Site/player/watchdog.js"
import {manualClock} from "./clock.js"
import {ScriptedVideo} from "./element.js"

const LONG = 600_000

function setUp(state, {isNative = false} = {}) {
  const advance = manualClock()
  const video = Object.assign(new ScriptedVideo(), state)
  const failures = []
  const reloads = []
  const link = {bytes: (_, {milliseconds}) => new Promise(resolve => setTimeout(resolve, milliseconds))}
  const recovery = isNative ? {reload: () => reloads.push("source")} : {feeds: [{restart: from => reloads.push(from)}]}
  document.hidden = false
  watchProgress({video, link, isNative, signal: new AbortController().signal, ...recovery}, one => failures.push(one))
  return {advance, video, link, reloads, failures, codes: () => failures.map(({code}) => code)}
}

const GAPS = {
  "at the start": [[0.167, 600]],
  "within the title": [[0, 2], [2.3, 600]],
  "of a whole segment": [[0, 2], [6, 600]],
  "after every second": [...Array(60).keys()].map(second => [second + 0.2, second + 1]),
}
for (const [where, ranges] of Object.entries(GAPS)) {
  Deno.test(`a gap ${where} is jumped`, async () => {
    const {advance, video, reloads, failures} = setUp({ranges})
    await advance(12_000)
    assert.ok(video.currentTime > 8, `${video.currentTime}`)
    assert.deepEqual([failures, reloads], [[], []])
  })
}

Deno.test("a gap is jumped in a hidden tab", async () => {
  const {advance, video} = setUp({ranges: GAPS["of a whole segment"]})
  document.hidden = true
  await advance(12_000)
  assert.ok(video.currentTime > 8)
})

Deno.test("a title that stops just before its end is brought there", async () => {
  const {advance, video} = setUp({ranges: [[0, 4.7]], duration: 5})
  await advance(7000)
  assert.deepEqual(video.seeks, [5])
})

Deno.test("a segment that arrives slowly is neither skipped nor a failure", async () => {
  const {advance, video, link, reloads, failures} = setUp({ranges: [[0, 2], [4, 600]]})
  link.bytes("video", {range: [0, 9], milliseconds: LONG + 1})
  await advance(LONG)
  assert.deepEqual([video.seeks, reloads, failures], [[], [], []])
})

Deno.test("a slow licence is no failure", async () => {
  const {advance, link, failures} = setUp({ranges: [[0, 60]], frozen: "clock"})
  link.bytes("licence", {body: "challenge", milliseconds: 50_001})
  await advance(50_000)
  assert.deepEqual(failures, [])
})

const NO_FAILURES = {
  "a pause": [{paused: true, ranges: [[0, 60]]}],
  "blocked autoplay with only the metadata": [{paused: true}],
  "blocked autoplay of native HLS": [{paused: true, readyState: 0}, {isNative: true}],
  "a receiver's wait": [{remote: {state: "connected"}}, {isNative: true}],
  "a slide show": [{ranges: [[0, 700]], duration: 700, frameRate: 0.1}],
  "a device that counts no frames": [{ranges: [[0, 700]], duration: 700, frameRate: 0}],
}
for (const [what, [state, options]] of Object.entries(NO_FAILURES)) {
  Deno.test(`${what} is left alone`, async () => {
    const {advance, video, reloads, failures} = setUp(state, options)
    await advance(LONG)
    assert.deepEqual([video.seeks, reloads, failures], [[], [], []])
  })
}

Deno.test("a hidden tab fails only once it is seen", async () => {
  const {advance, codes} = setUp({readyState: 0})
  document.hidden = true
  await advance(LONG)
  assert.deepEqual(codes(), [])
  document.hidden = false
  await advance(21_000)
  assert.deepEqual(codes(), ["start-timeout"])
})

Deno.test("a hidden tab need not decode video", async () => {
  const {advance, video} = setUp({ranges: [[0, 600]]})
  await advance(10_000)
  document.hidden = true
  video.frozen = "frames"
  await advance(100_000)
  assert.deepEqual(video.seeks, [])
})

Deno.test("a source that never opens fails, although nobody has called play", async () => {
  const {advance, failures} = setUp({paused: true, readyState: 0})
  await advance(21_000)
  assert.deepEqual(failures.map(({kind, code}) => [kind, code]), [["stalled", "start-timeout"]])
})

const FAULTS = [
  ["buffer-timeout", "the buffer runs dry", video => video.ranges = []],
  ["seek-timeout", "a seek never ends", video => video.currentTime = 300],
  ["seek-timeout", "a seek never ends in a pause", video => Object.assign(video, {paused: true, currentTime: 300})],
  ["decoder-frozen", "the clock stops", video => video.frozen = "clock"],
  ["decoder-frozen", "only the audio goes on", video => video.frozen = "frames"],
  ["key-timeout", "the key never works", video => Object.assign(video, {frozen: "clock"}).tell("waitingforkey")],
]
for (const [code, fault, cause] of FAULTS) {
  Deno.test(`if ${fault}, the player seeks, loads again and fails with ${code}`, async () => {
    const {advance, video, reloads, codes} = setUp({ranges: [[0, 100]]})
    await advance(10_000)
    cause(video)
    await advance(25_000)
    assert.deepEqual([codes(), reloads, video.seeks.length > 1], [[code], [0], true])
  })
}

Deno.test("a decoder that a seek revives plays on, however often it freezes", async () => {
  const {advance, video, reloads, failures} = setUp({ranges: [[0, 600]]})
  video.addEventListener("seeking", () => video.frozen = null)
  for (const frozen of ["clock", "frames", "clock", "frames"]) {
    await advance(20_000)
    video.frozen = frozen
  }
  await advance(30_000)
  assert.deepEqual([video.seeks.length, reloads, failures], [4, [], []])
})

Deno.test("fetching the same segment again and again is no progress", async () => {
  const {advance, link, codes} = setUp({})
  const fetchAgain = () => link.bytes("video", {range: [0, 9], milliseconds: 1000}).then(fetchAgain)
  fetchAgain()
  await advance(30_000)
  assert.deepEqual(codes(), ["start-timeout"])
})

Deno.test("native HLS may take long while it loads, and then is reloaded and fails", async () => {
  const {advance, video, reloads, codes} = setUp({readyState: 0}, {isNative: true})
  for (let second = 0; second < 200; second++) {
    video.tell("progress")
    await advance(1000)
  }
  assert.deepEqual([reloads, codes()], [[], []])
  await advance(65_000)
  assert.deepEqual([reloads, codes()], [["source"], ["start-timeout"]])
})

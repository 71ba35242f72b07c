import "./browser.js"
import assert from "node:assert/strict"
import {Problem} from "../../../Sources/UI/Site/frame/net.js"
import {Feed} from "../../../Sources/UI/Site/player/feed.js"
import {manualClock} from "./clock.js"

const SEGMENTS = Array.from({length: 100}, (_, number) => ({start: 4 * number, seconds: 4}))
const TRACK = {type: "video/mp4", init: []}

/** A SourceBuffer of whole seconds. A segment's "bytes" are the seconds that it covers. */
class FakeBuffer {
  seconds = new Set()
  appended = []
  aborts = 0

  constructor(capacity) { this.capacity = capacity }

  get ranges() {
    const all = [...this.seconds].sort((a, b) => a - b)
    const lasts = all.filter(second => !this.seconds.has(second + 1))
    return all.filter(second => !this.seconds.has(second - 1)).map((first, at) => [first, lasts[at] + 1])
  }

  get buffered() {
    const {ranges} = this
    return {length: ranges.length, start: at => ranges[at][0], end: at => ranges[at][1]}
  }

  appendBuffer(seconds) {
    const after = new Set([...this.seconds, ...seconds])
    if (after.size > this.capacity) throw new DOMException("full", "QuotaExceededError")
    this.seconds = after
    this.appended.push(...seconds)
    setTimeout(() => this.isBroken ? this.onerror() : this.onupdateend())
  }

  abort() { this.aborts++ }

  remove(start, end) {
    if (!(0 <= start && start < end)) throw new TypeError("invalid range")
    this.evict(start, end)
    setTimeout(() => this.onupdateend())
  }

  evict(start, end) { this.seconds = new Set([...this.seconds].filter(second => second < start || second >= end)) }
}

class Player {
  advance = manualClock()
  video = {currentTime: 0}
  fetched = []
  isOffline = false
  endSeconds = 400

  static async start(capacity = Infinity) {
    const player = new Player(capacity)
    await player.advance(1000)
    return player
  }

  constructor(capacity) {
    this.buffer = new FakeBuffer(capacity)
    this.feed = new Feed(this.video, this.buffer, {segments: () => SEGMENTS, fetch: number => this.#fetch(number)})
    this.feed.run(new AbortController().signal, () => this.isFilled = true).catch(problem => this.problem = problem)
  }

  #fetch(number) {
    if (this.isOffline) return Promise.reject(new Problem("network"))
    this.fetched.push(number)
    const bytes = [0, 1, 2, 3].map(second => 4 * number + second).filter(second => second < this.endSeconds)
    return Promise.resolve({track: TRACK, bytes})
  }

  async play(seconds) {
    for (let played = 0; played < seconds; played++) {
      assert.ifError(this.problem)
      assert.ok(this.buffer.seconds.has(this.video.currentTime), `stalled at ${this.video.currentTime} s`)
      this.video.currentTime++
      await this.advance(1000)
    }
  }

  seek(seconds) {
    this.video.currentTime = seconds
    this.feed.restart()
    return this.advance(1000)
  }
}

Deno.test("a feed stays a minute ahead, fetches each segment once and drops old ones", async () => {
  const player = await Player.start()
  assert.deepEqual([player.buffer.ranges, player.isFilled], [[[0, 60]], undefined])
  await player.play(400)
  assert.deepEqual(player.fetched, [...SEGMENTS.keys()])
  assert.ok(player.isFilled && player.buffer.seconds.size <= 52)
})

Deno.test("a full buffer gives up played video, and playback continues", async () => {
  const player = await Player.start(24)
  await player.play(400)
  assert.equal(player.fetched.length, SEGMENTS.length + 1)
})

Deno.test("a full buffer gives up later video after a seek backwards", async () => {
  const player = await Player.start(64)
  await player.seek(200)
  await player.seek(0)
  assert.deepEqual(player.buffer.ranges, [[0, 60]])
})

Deno.test("a buffer too small for one segment is an error", async () => {
  const player = await Player.start(3)
  assert.deepEqual([player.problem.kind, player.fetched], ["decode", [0]])
})

const EVICTIONS = {
  "whole segments": [20, 28, [5, 6]],
  "a segment's end": [23, 24, [5]],
  "a segment's start": [20, 21, [5]],
  "played video": [0, 5, []],
}
for (const [what, [start, end, needed]] of Object.entries(EVICTIONS)) {
  Deno.test(`after an eviction of ${what}, only what is needed is fetched again`, async () => {
    const player = await Player.start()
    await player.play(5)
    player.fetched = []
    player.buffer.evict(start, end)
    await player.advance(1000)
    assert.deepEqual(player.fetched, needed)
    await player.seek(4)
    await player.play(60)
  })
}

Deno.test("a segment that is shorter than its index says is not taken for evicted", async () => {
  const player = await Player.start()
  player.endSeconds = 399
  player.fetched = []
  await player.seek(396)
  assert.deepEqual([player.fetched, player.isFilled], [[99], true])
})

Deno.test("a network failure is reported only when the buffer is empty", async () => {
  const player = await Player.start()
  player.isOffline = true
  await player.play(40)
  player.isOffline = false
  await player.play(40)
  player.isOffline = true
  await player.play(60)
  await player.advance(10_000)
  assert.equal(player.problem.kind, "network")
})

Deno.test("a segment that the browser rejects is an error", async () => {
  const player = await Player.start()
  player.buffer.isBroken = true
  await player.play(1)
  assert.equal(player.problem.kind, "decode")
})

/** A feed whose downloads the test drives. `loads` has `{number, appendEarly, finish}` for each. */
async function drivenFeed(ready) {
  const advance = manualClock()
  const buffer = new FakeBuffer(Infinity)
  const video = {currentTime: 1}
  const loads = []
  const fetch = (number, _, signal, appendEarly) => new Promise((finish, reject) => {
    loads.push({number, appendEarly, finish})
    signal.addEventListener("abort", () => reject(signal.reason))
  })
  const feed = new Feed(video, buffer, {segments: () => SEGMENTS, fetch, ready})
  feed.run(new AbortController().signal, () => {})
  await advance(10)
  return {feed, buffer, video, loads, advance}
}

Deno.test("a segment is appended as it arrives, and each byte once although another origin starts again", async () => {
  const {feed, buffer, loads: [load], advance} = await drivenFeed()
  for (const arrived of [[0, 1], [0], [0, 1, 2]]) {
    load.appendEarly(TRACK, arrived)
    await advance(10)
  }
  assert.deepEqual([buffer.appended, feed.held.size], [[0, 1, 2], 0])
  load.finish({track: TRACK, bytes: [0, 1, 2, 3]})
  await advance(10)
  assert.deepEqual([buffer.appended, feed.held.size, buffer.aborts], [[0, 1, 2, 3], 1, 0])
})

Deno.test("a part of a segment that is given up is removed, and the decoder starts again", async () => {
  const {buffer, video, loads, advance} = await drivenFeed()
  loads[0].appendEarly(TRACK, [0, 1])
  await advance(10)
  loads[0].finish(null)
  await advance(10)
  assert.deepEqual([buffer.aborts, buffer.ranges, loads.map(one => one.number)], [1, [], [0, 0]])
  assert.ok(video.currentTime > 1)
})

Deno.test("a seek keeps the download that it needs, and ends any other", async () => {
  const {feed, video, loads, advance} = await drivenFeed()
  for (const seconds of [3, 41]) {
    video.currentTime = seconds
    feed.followSeek()
    await advance(10)
  }
  assert.deepEqual(loads.map(one => one.number), [0, 10])
})

Deno.test("a segment is fetched before the keys are set, but not appended", async () => {
  const keys = Promise.withResolvers()
  const {buffer, loads, advance} = await drivenFeed(keys.promise)
  loads[0].finish({track: TRACK, bytes: [0, 1, 2, 3]})
  await advance(10)
  assert.deepEqual(buffer.ranges, [])
  keys.resolve()
  await advance(10)
  assert.deepEqual(buffer.ranges, [[0, 4]])
})

import "./browser.js"
import assert from "node:assert/strict"
import {applyExcerpt, readIndex} from "../../../Sources/UI/Site/player/tracks.js"

const INIT = [1, 2, 3, 4]

/** An initialization segment and a version 1 `sidx` box. Each segment is its bytes and its ticks. */
function head(segments = [[1000, 4000], [500, 2000]], {timescale = 1000, count = segments.length, type = "sidx"} = {}) {
  const words = [40 + 12 * segments.length, 0, 1 << 24, 1, timescale, 0, 0, 0, 0, count]
  words.push(...segments.flatMap(segment => [...segment, 0x9000_0000]))
  const box = new Uint8Array(4 * words.length)
  words.forEach((word, at) => new DataView(box.buffer).setUint32(4 * at, word))
  box.set(new TextEncoder().encode(type), 4)
  return new Uint8Array([...INIT, ...box])
}

const trackOf = bytes => ({url: "video.mp4", index: [INIT.length, bytes.length - 1]})
const serving = bytes => ({bytes: () => Promise.resolve(bytes)})

Deno.test("an index gives each segment's time and byte range, and is fetched once", async () => {
  const track = trackOf(head())
  await readIndex(track, serving(head()))
  await readIndex(track, {bytes: () => assert.fail("fetched again")})
  assert.deepEqual(track.segments, [
    {start: 0, seconds: 4, range: [68, 1067], bytes: 1000},
    {start: 4, seconds: 2, range: [1068, 1567], bytes: 500},
  ])
  assert.deepEqual([[...track.init], track.seconds, track.kbps], [INIT, 6, 2])
})

Deno.test("an index cut at any byte is refused, and can be read again", async () => {
  const whole = head()
  const track = trackOf(whole)
  for (let length = 0; length < whole.length; length++) {
    await assert.rejects(readIndex(track, serving(whole.slice(0, length))), {kind: "decode"}, `${length} bytes`)
  }
  await readIndex(track, serving(whole))
  assert.equal(track.segments.length, 2)
})

const DAMAGED = {
  "no segments": head([]),
  "no timescale": head(undefined, {timescale: 0}),
  "too high a count": head(undefined, {count: 3}),
  "another box's type": head(undefined, {type: "moof"}),
  "an empty segment": head([[0, 4000]]),
}
for (const [damage, bytes] of Object.entries(DAMAGED)) {
  Deno.test(`an index with ${damage} is refused`, () =>
    assert.rejects(readIndex(trackOf(bytes), serving(bytes)), {kind: "decode"}))
}

/** The third of four segments, as a manifest's `start` lists it. */
const EXCERPT = {
  init: "AQIDBA", timescale: 1000, segment_count: 4, total_ticks: 10_000, total_bytes: 2500,
  first_number: 3, first_ticks: 6000, first_offset: 1592, durations: [1000], sizes: [300],
}

Deno.test("an excerpt agrees with the index that later completes it", async () => {
  const whole = head([[1000, 4000], [500, 2000], [300, 1000], [700, 3000]])
  const track = trackOf(whole)
  applyExcerpt(track, EXCERPT)
  const before = structuredClone(track)
  assert.deepEqual(before.segments.map(one => one.start), [0, 3, 6, 7])
  assert.deepEqual(before.segments.map(one => Boolean(one.range)), [false, false, true, false])
  await readIndex(track, serving(whole))
  assert.ok(!track.isExcerpt && track.segments.every(one => one.range))
  const shared = ({init, seconds, kbps, segments}) => [[...init], seconds, kbps, segments[2]]
  assert.deepEqual(shared(before), shared(track))
})

Deno.test("an excerpt of all segments needs no index", async () => {
  const track = trackOf(head())
  applyExcerpt(track, {...EXCERPT, segment_count: 1, first_number: 1})
  await readIndex(track, {bytes: () => assert.fail("fetched")})
  assert.equal(track.segments.length, 1)
})

Deno.test("a CDN's damaged index is fetched from a node", async () => {
  const track = {...trackOf(head()), cdnTemplate: "https://cdn/$Number$.mp4"}
  await readIndex(track, {bytes: (_, {cdnURL}) => Promise.resolve(cdnURL ? head().fill(0) : head())})
  assert.equal(track.segments.length, 2)
})

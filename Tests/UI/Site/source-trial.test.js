import {EDGE, NODES} from "./browser.js"
import assert from "node:assert/strict"
import {Link} from "../../../Sources/UI/Site/player/link.js"
import {manualClock} from "./clock.js"

const FILE = `${NODES[0]}/media/pass/permit/video.mp4`
const SEGMENT_BYTES = 100_000

/** `kbps` gives an origin's speed, and `byte` what it sends. */
function setUp(kbps, byte = () => 1) {
  const advance = manualClock()
  const origins = []
  const reports = []
  globalThis.fetch = (url, {body, signal}) => {
    if (body) {
      reports.push(JSON.parse(body))
      return Promise.resolve(new Response(null, {status: 204}))
    }
    const {origin} = new URL(url)
    if (origins.at(-1) !== origin) origins.push(origin)
    return Promise.resolve(new Response(new ReadableStream({start(stream) {
      let left = SEGMENT_BYTES
      const timer = setInterval(() => {
        const count = Math.min(left, kbps(origin) * 12.5)
        if (count) stream.enqueue(new Uint8Array(count).fill(byte(origin)))
        left -= count
        if (left) return
        clearInterval(timer)
        stream.close()
      }, 100)
      signal.addEventListener("abort", () => {
        clearInterval(timer)
        if (left) stream.error(signal.reason)
      })
    }}), {status: 206}))
  }
  const link = new Link({
    manifests: {dash: `${FILE}?viewer=token`}, other_origins: [], edges: [{id: "edge", origin: EDGE}],
    available_tracks: {video: [{bitrate: 3000}, {bitrate: 200}]},
  })
  const part = number => ({url: FILE, range: [number * SEGMENT_BYTES, (number + 1) * SEGMENT_BYTES - 1]})
  async function play(count, milliseconds) {
    let done = 0
    const signal = new AbortController().signal
    void (async () => {
      for (; done < count; done++) await link.bytes(FILE, {...part(done), signal})
    })()
    await advance(milliseconds)
    return done
  }
  const findings = () => reports.map(({source, finding, part}) => [source, finding, part].filter(Boolean).join(" "))
  return {link, play, part, origins, findings, advance}
}

for (const slow of [0, 40, 400]) {
  Deno.test(`an edge of ${slow} kbit/s is left within seconds, and reported`, async () => {
    const {play, origins, findings} = setUp(origin => origin === EDGE ? slow : 8000)
    assert.equal(await play(10, 5500), 10)
    assert.deepEqual([origins, findings()], [[EDGE, NODES[0]], ["edge slow"]])
  })
}

Deno.test("a slow line tries the nodes once, and condemns nothing", async () => {
  const {play, origins, findings} = setUp(() => 400)
  assert.equal(await play(40, 90_000), 40)
  assert.deepEqual([origins, findings()], [[EDGE, NODES[0], EDGE], []])
})

Deno.test("a modest line stays away from the nodes", async () => {
  const {play, origins} = setUp(() => 1600)
  assert.deepEqual([await play(40, 30_000), origins], [40, [EDGE]])
})

Deno.test("steering can put the nodes first", async () => {
  const {link, play, origins} = setUp(() => 8000)
  link.prefer(["origin", "edge"])
  assert.deepEqual([await play(1, 1000), origins], [1, [NODES[0]]])
})

Deno.test("a suspect segment comes from a node, once, and is reported if it differs", async () => {
  const {link, play, part, origins, findings, advance} = setUp(() => 8000, origin => origin === EDGE ? 0 : 1)
  await play(2, 1000)
  assert.equal(link.distrust([part(0), part(7)]), true)
  await advance(30_000)
  origins.length = 0
  await play(2, 1000)
  assert.deepEqual([origins, findings()], [[NODES[0], EDGE], ["edge damaged video.mp4"]])
  assert.equal(link.distrust([part(0)]), false)
})

// The time of nodes only outlasts a test, so each of these first waits out the earlier ones'.
Deno.test("a cache that was left within a segment is still a suspect, since its first bytes were appended", async () => {
  const {link, part, origins, advance} = setUp(origin => origin === EDGE ? 40 : 8000)
  await advance(30_000)
  const {url, range} = part(100)
  const reading = link.bytes(url, {range, signal: new AbortController().signal})
  await advance(30_000)
  await reading
  assert.deepEqual(origins, [EDGE, NODES[0]])
  assert.equal(link.distrust([part(100)]), true)
  await advance(30_000)
})

Deno.test("a decode error that names no segment of a cache suspects the latest ones, once", async () => {
  const {link, part, advance} = setUp(() => 8000)
  await advance(120_000)
  const {url, range} = part(200)
  const reading = link.bytes(url, {range, signal: new AbortController().signal})
  await advance(1000)
  await reading
  assert.deepEqual([link.distrust([part(201)]), link.distrust([part(201)])], [true, false])
  await advance(30_000)
})

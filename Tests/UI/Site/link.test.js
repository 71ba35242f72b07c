import {EDGE, NODES} from "./browser.js"
import assert from "node:assert/strict"
import {Link} from "../../../Sources/UI/Site/player/link.js"
import {manualClock} from "./clock.js"

const FILE = `${NODES[0]}/media/pass/film/video.mp4`
const BYTES = new Uint8Array([1, 2, 3, 4])

const healthy = () => new Response(BYTES, {status: 206})
const silent = ({signal}) => new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason)))
const refusing = (status, kind) => () => Response.json({type: `urn:marquee:${kind}`}, {status})
/** Sends one byte every two seconds, and falls silent after `count`. */
const trickling = count => ({signal}) => new Response(new ReadableStream({start(body) {
  signal.addEventListener("abort", () => body.error(signal.reason))
  for (let at = 0; at < count; at++) setTimeout(() => body.enqueue(BYTES.slice(at, at + 1)), 2000 * at)
  if (count === BYTES.length) setTimeout(() => body.close(), 2000 * count)
}}), {status: 206})

/** Requests get the responses in turn, and the last one from then on. */
function setUp(responses, {hasEdge = false} = {}) {
  const advance = manualClock()
  const urls = []
  const viewer = new AbortController()
  globalThis.fetch = (url, options) => Promise.resolve((responses[urls.push(url) - 1] ?? responses.at(-1))(options))
  const manifest = {manifests: {dash: FILE}, other_origins: [], edges: hasEdge ? [{id: "edge", origin: EDGE}] : []}
  const link = new Link(manifest, () => Promise.resolve(link.pass = "renewed"))
  async function read(options) {
    const result = link.bytes(FILE, {range: [0, 3], signal: viewer.signal, ...options}).catch(error => error)
    await advance(60_000)
    return result
  }
  return {link, read, advance, viewer, urls, origins: () => urls.map(url => new URL(url).origin)}
}

const FAULTS = {
  "is silent": silent,
  "falls silent within a response": trickling(2),
  "cuts a range short": () => new Response(BYTES.slice(0, 3), {status: 206}),
  "ignores the range": () => new Response(new Uint8Array(100)),
  "is unavailable": refusing(503, "unavailable"),
}
for (const [fault, response] of Object.entries(FAULTS)) {
  Deno.test(`an origin that ${fault} is left for the next`, async () => {
    const {read, origins} = setUp([response, healthy])
    assert.deepEqual([await read(), await read()], [BYTES, BYTES])
    assert.deepEqual(origins(), [NODES[0], NODES[1], NODES[1]])
  })
}

Deno.test("a response that exceeds its range is not read to its end", async () => {
  let pieces = 0
  let request
  const huge = options => {
    request = options
    return new Response(new ReadableStream({pull: body => ++pieces < 1000 ? body.enqueue(BYTES) : body.close()}))
  }
  await setUp([huge, healthy]).read()
  assert.ok(pieces < 10 && request.signal.aborted, `${pieces} pieces`)
})

Deno.test("a slow origin is kept", async () => {
  const {read, urls} = setUp([trickling(4)])
  assert.deepEqual([await read(), urls], [BYTES, [FILE]])
})

Deno.test("if all origins are silent, a request fails after five tries", async () => {
  const {read, urls} = setUp([silent])
  assert.deepEqual([(await read()).kind, urls.length], ["network", 5])
})

Deno.test("a cancelled request does not count against its origin", async () => {
  const {read, link, viewer} = setUp([silent])
  setTimeout(() => viewer.abort("seek"), 100)
  assert.deepEqual([await read(), link.origins], ["seek", NODES])
})

Deno.test("an expired URL is renewed", async () => {
  const {read, urls} = setUp([refusing(403, "address-ended"), healthy])
  assert.deepEqual([await read(), urls], [BYTES, [FILE, FILE.replace("pass", "renewed")]])
})

Deno.test("a node's refusal is final, and an edge's is not", async () => {
  const {read, origins} = setUp([refusing(403, "taken-down")], {hasEdge: true})
  assert.deepEqual([(await read()).kind, origins()], ["taken-down", [EDGE, NODES[0]]])
})

Deno.test("a licence request bypasses the edges", async () => {
  const {read, origins} = setUp([healthy], {hasEdge: true})
  assert.deepEqual([await read({range: undefined, body: "challenge"}), origins()], [BYTES, [NODES[0]]])
})

Deno.test("bytes are passed on as they arrive only if the response announces their length", async () => {
  const announcing = (bytes, length) => () => new Response(bytes, {headers: {"Content-Length": length}})
  const passed = []
  const progress = (_, arrived) => arrived && passed.push([...arrived])
  await setUp([announcing(new Uint8Array([9, 9]), 100), announcing(BYTES, 4)]).read({progress})
  assert.deepEqual(passed, [[...BYTES]])
})

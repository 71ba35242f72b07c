import "./browser.js"
import assert from "node:assert/strict"
import {Problem} from "../../../Sources/UI/Site/frame/net.js"
import {keySystems, unlock} from "../../../Sources/UI/Site/player/keys.js"
import {manualClock} from "./clock.js"

class Session {
  keyStatuses = new Map()
  isClosed = false
  #closing = Promise.withResolvers()
  closed = this.#closing.promise

  generateRequest() { setTimeout(() => this.onmessage({message: "challenge"})) }

  update(status) {
    this.keyStatuses.set("key", status)
    setTimeout(() => this.onkeystatuseschange())
  }

  close() {
    this.isClosed = true
    this.#closing.resolve()
    return this.closed
  }
}

/** A licence is the status that it gives the key. */
async function setUp() {
  const advance = manualClock()
  const sessions = []
  const failures = []
  const viewer = new AbortController()
  const server = {bytes: () => Promise.resolve("usable")}
  const keys = {createSession: () => sessions[sessions.push(new Session()) - 1]}
  const video = Object.assign(new EventTarget(), {currentTime: 0, setMediaKeys: keys => video.mediaKeys = keys})
  navigator.requestMediaKeySystemAccess = () => Promise.resolve({createMediaKeys: () => keys})
  const tracks = {rungs: [{}], sounds: [], protection: {keyID: "00"}}
  await unlock(video, {type: "clearkey"}, tracks, server, viewer.signal, ({kind}) => failures.push(kind))
  const open = () => sessions.filter(one => !one.isClosed).map(one => one.keyStatuses.get("key"))
  return {advance, sessions, failures, viewer, server, video, open}
}

const LOSSES = {
  "is closed": session => session.close(),
  "has an expired key": session => session.update("expired"),
  "has a failed key": session => session.update("internal-error"),
  "leaves the element waiting": (_, video) => video.dispatchEvent(new Event("waitingforkey")),
}
for (const [loss, cause] of Object.entries(LOSSES)) {
  Deno.test(`a session that ${loss} is replaced each time`, async () => {
    const {advance, sessions, failures, video, open} = await setUp()
    for (let count = 0; count < 6; count++) {
      await advance(2000)
      video.currentTime += 2
      cause(sessions.at(-1), video)
    }
    await advance(2000)
    assert.deepEqual([sessions.length, open(), failures], [7, ["usable"], []])
  })
}

for (const [status, code] of [["expired", "key-expired"], ["output-restricted", "output-restricted"]]) {
  Deno.test(`licences that are all ${status} end in an error`, async () => {
    const {advance, sessions, failures, server} = await setUp()
    server.bytes = () => Promise.resolve(status)
    await advance(60_000)
    assert.deepEqual([sessions.length, failures], [4, [code]])
  })
}

Deno.test("waiting for the first licence asks for no second one", async () => {
  const {advance, sessions, video} = await setUp()
  video.dispatchEvent(new Event("waitingforkey"))
  await advance(100)
  video.dispatchEvent(new Event("waitingforkey"))
  await advance(60_000)
  assert.equal(sessions.length, 1)
})

Deno.test("a refused renewal tells why", async () => {
  const {advance, sessions, failures, server} = await setUp()
  await advance(100)
  server.bytes = () => Promise.reject(new Problem("taken-down", {status: 403}))
  sessions[0].close()
  await advance(60_000)
  assert.deepEqual(failures, ["taken-down"])
})

Deno.test("leaving closes the session and opens no other", async () => {
  const {advance, sessions, failures, viewer, open} = await setUp()
  await advance(100)
  viewer.abort()
  await advance(60_000)
  assert.deepEqual([sessions.length, open(), failures], [1, [], []])
})

Deno.test("a key system that never answers counts as absent", async () => {
  const advance = manualClock()
  navigator.requestMediaKeySystemAccess = name =>
    name.includes("playready") ? Promise.resolve({}) : new Promise(() => {})
  const found = keySystems()
  await advance(21_000)
  assert.deepEqual(await found, ["clearkey", "playready"])
})

for (const [given, wanted] of [[[1, 2, 3], [1]], [[1], [1, 2, 3]]]) {
  Deno.test(`a vendor's licence with ${given.length} of 3 keys leads to ${wanted.length} sessions`, async () => {
    const advance = manualClock()
    const asked = []
    const createSession = () => Object.assign(new Session(), {
      keyStatuses: Object.assign(new Map(), {has: id => given.includes(id[0])}),
      generateRequest(_, [key]) {
        asked.push(key)
        Session.prototype.generateRequest.call(this)
      },
    })
    const video = Object.assign(new EventTarget(), {setMediaKeys: keys => video.mediaKeys = keys})
    navigator.requestMediaKeySystemAccess = () => Promise.resolve({createMediaKeys: () => ({createSession})})
    const [first, ...others] = [1, 2, 3].map(key => ({keyID: `0${key}`, boxes: String.fromCharCode(key)}))
    const tracks = {rungs: [{}], sounds: [], protection: {...first, others}}
    const server = {bytes: () => Promise.resolve("usable")}
    await unlock(video, {type: "widevine"}, tracks, server, new AbortController().signal, assert.fail)
    assert.deepEqual(asked, [1])
    await advance(100)
    assert.deepEqual(asked, wanted)
  })
}

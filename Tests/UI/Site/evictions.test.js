import "./browser.js"
import assert from "node:assert/strict"
import {session} from "../../../Sources/UI/Site/frame/session.js"
import {reclaimEvicted} from "../../../Sources/UI/Site/offline/evictions.js"
import {holderName} from "../../../Sources/UI/Site/offline/licences.js"
import {enqueue} from "../../../Sources/UI/Site/offline/outbox.js"
import {evicted} from "../../../Sources/UI/Site/offline/storage.js"

Deno.test("only what this browser has lost counts as evicted", async () => {
  const listed = (id, session_id) =>
    ({download_id: id, video_id: id, profile_id: "ada", session_id, device: holderName()})
  navigator.standalone = true
  const installed = listed("in-the-installed-app", "this")
  navigator.standalone = false
  const elsewhere = [installed, listed("on-another-phone", "other")]
  const downloads = [listed("lost", "this"), listed("removed", "this"), ...elsewhere]
  const released = []
  globalThis.fetch = (url, {method}) => {
    if (method === "DELETE") released.push(url.split("/").pop())
    return Promise.resolve(Response.json({downloads}))
  }
  session.id = "this"
  enqueue("release removed", {method: "DELETE", path: "/downloads/removed"})
  assert.deepEqual(await reclaimEvicted(), {freed: 1, elsewhere})
  assert.deepEqual(evicted(), [{key: "lost", profile: "ada"}])
  assert.deepEqual(new Set(released), new Set(["lost", "removed"]))
})

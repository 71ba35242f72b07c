import "./browser.js"
import assert from "node:assert/strict"
import {kept} from "../../../Sources/UI/Site/frame/dom.js"
import {session} from "../../../Sources/UI/Site/frame/session.js"
import {followPreferences, prefer} from "../../../Sources/UI/Site/player/preferences.js"
import {firstSound, firstSubtitles} from "../../../Sources/UI/Site/player/track-choice.js"

const SUBTITLES = [{language: "en", role: "subtitle"}, {language: "en", role: "caption"}]
const unsent = () => (kept.get("outbox") ?? []).map(([, request]) => request.body)

function play(profile_id, manifest, isStored = false) {
  session.profile = {profile_id}
  followPreferences(manifest, isStored)
  return manifest
}

Deno.test("the first profile inherits the browser's old settings, where it has none", () => {
  localStorage.clear()
  kept.set("sound", {language: "de", role: "alternate"})
  kept.set("subtitles", "en")
  kept.set("subtitle style", {size: "medium", look: "shadow"})
  assert.equal(play("ada", {preferences: {subtitle_language: "he"}}).preferences.subtitle_language, "he")
  assert.deepEqual(play("kim", {preferences: {}}).preferences, {})
  assert.deepEqual(unsent(), [{profile_id: "ada", audio_language: "de", audio_kind: "main"}])
})

Deno.test("only a change is sent, and it overrides the server's value until then", () => {
  localStorage.clear()
  const manifest = play("ada", {preferences: {subtitle_size: "large"}})
  prefer({autoplay: false, surround: true})
  assert.equal(manifest.preferences.autoplay, false)
  assert.deepEqual(unsent(), [{profile_id: "ada", autoplay: false}])
  assert.equal(play("ada", {preferences: {autoplay: true}}).preferences.autoplay, false)
  kept.remove("outbox")
  assert.equal(play("ada", {}).preferences.autoplay, false)
  assert.equal(play("ada", {preferences: {autoplay: true}}).preferences.autoplay, true)
})

Deno.test("a download follows later choices, and the profile that plays it", () => {
  localStorage.clear()
  const download = () => ({preferences: {subtitle_language: "en-gb"}, selected_tracks: {subtitles: {language: "en"}}})
  const shown = profile => firstSubtitles(play(profile, download(), true), SUBTITLES)
  play("ada", download())
  assert.equal(shown("kim"), null)
  assert.equal(shown("ada"), SUBTITLES[0])
  prefer({subtitle_language: "en", subtitle_kind: "sdh"})
  assert.equal(shown("ada"), SUBTITLES[1])
})

Deno.test("six output channels start with 5.1, unless the viewer chose stereo", () => {
  globalThis.AudioContext = class {
    destination = {maxChannelCount: 6}
    close() {}
  }
  const sounds = [["en", 2], ["en", 6], ["de", 2]].map(([language, channels]) => ({language, channels, role: "main"}))
  assert.equal(firstSound({}, sounds), sounds[1])
  assert.equal(firstSound({preferences: {surround: false}}, sounds), sounds[0])
  assert.equal(firstSound({selected_tracks: {audio: {language: "de", kind: "original"}}}, sounds), sounds[2])
  assert.equal(firstSound({}, []), undefined)
})

// @ts-check
// Plays a trailer in a dialog, with the browser's own controls. It takes no stream slot, and reports nothing.
import {fill, h} from "../frame/dom.js"
import {dialog} from "../frame/forms.js"
import {language, t} from "../frame/texts.js"
import {beginFallback} from "./codec-fallback.js"
import {Engine} from "./engine.js"
import {Link} from "./link.js"
import {needsNativeHLS} from "./native-engine.js"
import {watchProgress} from "./watchdog.js"

/** @typedef {{manifests: {dash: string, hls: string}}} Trailer */

/** @param {string} name The title's. @param {() => Promise<Trailer>} request */
export function showTrailer(name, request) {
  const heading = t("Trailer: {0}", name)
  /** @type {HTMLVideoElement} */
  const video = h("video", {controls: true, autoplay: true, playsinline: true, "aria-label": heading})
  const alert = h("p.alert", {role: "alert"})
  const playback = new AbortController()
  const fail = () => fill(alert, t("The trailer can’t be played right now. Close it and try again."))
  dialog("trailer", heading, video, alert).addEventListener("close", () => {
    playback.abort()
    for (const track of video.querySelectorAll("track")) URL.revokeObjectURL(track.src)
    video.removeAttribute("src")
    video.load()
  })
  video.addEventListener("error", fail)
  request().then(trailer => play(trailer, video, playback.signal, fail)).catch(fail)
}

/** @param {Trailer} trailer @param {HTMLVideoElement} video @param {AbortSignal} signal @param {() => unknown} fail */
async function play(trailer, video, signal, fail) {
  const isNative = await needsNativeHLS({drm: null})
  if (signal.aborted) return
  if (isNative) {
    video.src = trailer.manifests.hls
    watchProgress({video, signal, isNative}, fail)
    return
  }
  const link = new Link({...trailer, other_origins: []}, () => Promise.reject(new Error("The URLs have expired.")))
  /** @type {any} */
  const engine = new Engine(video, link, signal, (/** @type {unknown} */ problem) => {
    // The viewer's next try then gets H.264.
    if (!signal.aborted) beginFallback(engine, problem)
    fail()
  })
  watchProgress(engine, engine.fail)
  await engine.load(trailer, 0, (/** @type {{language: string, isDefault: boolean}[]} */ sounds) =>
    sounds.find(sound => sound.language === language) ?? sounds.find(sound => sound.isDefault) ?? sounds[0])
  for (const track of engine.tracks.subtitles) {
    const src = URL.createObjectURL(new Blob([await link.text(track.url, signal)], {type: "text/vtt"}))
    video.append(h("track", {src, srclang: track.language, label: track.menuName ?? track.language}))
  }
}

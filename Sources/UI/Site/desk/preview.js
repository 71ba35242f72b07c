// @ts-check
// Plays an encode's top rendition with the viewers' engine and the browser's own controls.
import {fill, h} from "../frame/dom.js"
import {Engine} from "../player/engine.js"
import {Link} from "../player/link.js"
import {watchProgress} from "../player/watchdog.js"

/** @typedef {import("../staff/api.js").Json} Json */

/** Any node fetches the files that it lacks. @param {string} url */
export const onThisNode = url => new URL(url).pathname

/** @returns {HTMLVideoElement} */
const newVideo = () => h("video", {controls: true, playsinline: true, "aria-label": "Preview"})

export class Preview {
  video = newVideo()
  #alert = h("p.alert", {role: "alert"})
  element = h(".stack", {hidden: true}, this.video, this.#alert)
  #playback = new AbortController()
  /** @type {Promise<unknown>} */
  #loading = Promise.resolve()

  /** @param {AbortSignal} signal */
  constructor(signal) {
    signal.addEventListener("abort", () => this.show(undefined))
  }

  get milliseconds() {
    return Math.round(this.video.currentTime * 1000)
  }

  /** @param {Json | undefined} encoding A title's or a held job's. */
  show(encoding) {
    this.#playback.abort()
    this.#playback = new AbortController()
    const {signal} = this.#playback
    for (const track of this.video.querySelectorAll("track")) URL.revokeObjectURL(track.src)
    // A browser does not let an element exchange the keys that it has used.
    const used = this.video
    this.video = newVideo()
    used.replaceWith(this.video)
    fill(this.#alert)
    this.element.hidden = !encoding
    if (!encoding) return
    /** @param {Json} problem */
    const fail = problem => {
      const cause = problem.title ?? problem.message
      if (!signal.aborted) fill(this.#alert, `The preview has stopped (${cause}). Reload the page to try again.`)
    }
    this.#loading = this.#load(encoding, signal, fail).catch(fail)
  }

  /** @param {Json} encoding @param {AbortSignal} signal @param {(problem: Json) => unknown} fail */
  async #load(encoding, signal, fail) {
    const link = new Link({...encoding, other_origins: []}, () => Promise.reject(new Error("its URLs have expired")))
    /** @type {any} */
    const engine = new Engine(this.video, link, signal, fail)
    watchProgress(engine, fail)
    await engine.load(encoding, 0, (/** @type {Json[]} */ sounds) => {
      // The renditions are known by now, and nothing has been fetched yet.
      engine.fixed = engine.tracks.rungs.length - 1
      return sounds.find(sound => sound.isDefault) ?? sounds[0]
    })
    for (const {url, language, menuName} of engine.tracks.subtitles) {
      const src = URL.createObjectURL(new Blob([await link.text(url, signal)], {type: "text/vtt"}))
      this.video.append(h("track", {src, srclang: language, label: menuName ?? language}))
    }
  }

  /** @param {number} milliseconds */
  async showFrame(milliseconds) {
    await this.#loading
    this.video.pause()
    this.video.currentTime = milliseconds / 1000
    this.video.scrollIntoView({block: "nearest"})
  }

  /** The frame on the screen. @param {number} [shape] Crops to this width over height. @returns {Promise<Blob>} */
  frame(shape) {
    const {videoWidth, videoHeight, readyState, mediaKeys} = this.video
    if (this.element.hidden || readyState < 2) throw new Error("The preview shows no frame yet.")
    if (mediaKeys) throw new Error("A browser cannot copy a frame of an encrypted title. Upload an image instead.")
    const width = Math.round(Math.min(videoWidth, videoHeight * (shape ?? Infinity)))
    const canvas = h("canvas", {width, height: videoHeight})
    canvas.getContext("2d").drawImage(this.video, (width - videoWidth) / 2, 0, videoWidth, videoHeight)
    return new Promise(resolve => canvas.toBlob(resolve, "image/jpeg", 0.95))
  }
}

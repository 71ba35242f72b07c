// Subtitles: the browser reads the cues, and we draw them, so that they stand clear of the controls and look as the viewer likes.
import {fill, h} from "../frame/dom.js"
import {notice, withdrawNotice} from "../frame/notice.js"
import {backOff} from "../frame/retry.js"
import {t} from "../frame/texts.js"
import {isCasting, onCastingChange} from "./casting.js"
import {layOut, withSettingsAsIDs} from "./cue-layout.js"
import {prefer, preferences} from "./preferences.js"

const MAX_RETRY_SECONDS = 30

export class Subtitles {
  element = h(".cues")
  /** The track that is chosen; null: none. */
  chosen = null
  /** The chosen track, or else a forced one. */
  #shown
  #reader
  #loading

  constructor(engine) {
    this.engine = engine
    this.restyle()
    // There the browser has to draw them.
    const {video, signal} = engine, setMode = () => this.#setMode()
    for (const type of ["enterpictureinpicture", "leavepictureinpicture", "webkitbeginfullscreen", "webkitendfullscreen", "loadeddata"]) {
      video.addEventListener(type, setMode, {signal})
    }
    if (!engine.isNative) return
    onCastingChange(video, signal, setMode)
    // The browser lists the playlist's tracks late.
    video.textTracks.addEventListener("addtrack", setMode, {signal})
    engine.onSoundsListed = () => this.followAudio().catch(() => {})
  }

  /** Forced subtitles depend on the audio's language. */
  async followAudio() {
    if (!this.chosen) await this.show(null)
  }

  get style() { return {size: preferences().subtitle_size ?? "medium", look: preferences().subtitle_style ?? "shadow"} }

  restyle({size, look} = {}) {
    if (size) prefer({subtitle_size: size})
    if (look) prefer({subtitle_style: look})
    Object.assign(this.element.dataset, this.style)
  }

  /** Without one, what is forced in the sound's language is still shown. */
  async show(track) {
    const {video, tracks, sound} = this.engine
    this.chosen = track
    this.#loading?.abort()
    this.#reader?.remove()
    fill(this.element)
    const shown = track ?? tracks.subtitles.find(one => one.role === "forced-subtitle" && one.language === sound?.language)
    this.#shown = shown
    // A receiver loads its own subtitles, so it need not wait for ours.
    this.#setMode()
    if (!shown) return
    this.#loading = new AbortController()
    const signal = AbortSignal.any([this.engine.signal, this.#loading.signal])
    const file = await this.#load(shown, signal)
    if (!file || signal.aborted) return
    const src = URL.createObjectURL(new Blob([withSettingsAsIDs(file)], {type: "text/vtt"}))
    const reader = h("track", {src, kind: "subtitles", srclang: shown.language, onload: () => URL.revokeObjectURL(src), oncuechange: () => this.#draw()})
    video.append(this.#reader = reader)
    this.element.lang = shown.language
    this.#setMode()
  }

  /** Retries while the failure may pass. */
  async #load(track, signal) {
    const retrying = t("The subtitles could not be loaded. Trying again…")
    for (let failures = 1; !signal.aborted; failures++) {
      try {
        const bytes = await this.engine.link.bytes(track.url, {signal})
        withdrawNotice(retrying)
        return new TextDecoder().decode(bytes)
      } catch (problem) {
        if (signal.aborted) return
        if (!problem.isPassing && problem.status !== 404) return notice(t("The subtitles could not be loaded."))
        if (failures === 1) notice(retrying)
        await backOff(failures, {retryAfter: problem.retryAfter || Math.min(failures, MAX_RETRY_SECONDS)}, signal)
      }
    }
  }

  #setMode() {
    const {video, isNative} = this.engine, own = this.#reader?.track
    // compat document.pictureInPictureElement, webkitDisplayingFullscreen: used only where the browser offers it
    if (own) own.mode = document.pictureInPictureElement || video.webkitDisplayingFullscreen ? "showing" : "hidden"
    if (!isNative) return
    // A receiver can show only the playlist's own subtitles. On this device they would double ours.
    const listed = [...video.textTracks].filter(track => track !== own)
    const kind = {"forced-subtitle": "forced", caption: "captions"}[this.#shown?.role] ?? "subtitles"
    const inLanguage = listed.filter(track => track.language === this.#shown?.language)
    const fallback = this.chosen && inLanguage.find(track => track.kind !== "forced")
    const sent = isCasting(video) && (inLanguage.find(track => track.kind === kind) ?? fallback)
    for (const track of listed) track.mode = track === sent ? "showing" : "disabled"
  }

  #draw() {
    const {videoWidth, videoHeight} = this.engine.video
    this.element.style.setProperty("--aspect", videoWidth / videoHeight || 16 / 9)
    fill(this.element, layOut([...this.#reader.track.activeCues ?? []], this.element.lang))
  }
}

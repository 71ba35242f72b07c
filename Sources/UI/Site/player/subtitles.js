// Subtitles: the browser reads the cues, and we draw them, so that they stand clear of the controls and look as the viewer likes.
import {fill, h, kept} from "../frame/dom.js"
import {isCasting, onCastingChange} from "./casting.js"

export class Subtitles {
  element = h(".cues")
  /** The track that is chosen; null: none. */
  chosen = null
  /** The chosen track, or else a forced one. */
  #shown
  #reader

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

  get style() { return {size: "medium", look: "shadow", ...kept.get("subtitle style")} }

  restyle(changes) {
    const style = {...this.style, ...changes}
    kept.set("subtitle style", style)
    Object.assign(this.element.dataset, style)
  }

  /** Without one, what is forced in the sound's language is still shown. */
  async show(track) {
    const {video, link, signal, tracks, sound} = this.engine
    this.chosen = track
    this.#reader?.remove()
    fill(this.element)
    const shown = track ?? tracks.subtitles.find(one => one.role === "forced-subtitle" && one.language === sound?.language)
    this.#shown = shown
    if (!shown) return this.#setMode()
    const bytes = await link.bytes(shown.url, {signal})
    if (shown !== this.#shown) return
    const src = URL.createObjectURL(new Blob([bytes], {type: "text/vtt"}))
    const reader = h("track", {src, kind: "subtitles", srclang: shown.language, onload: () => URL.revokeObjectURL(src), oncuechange: () => this.#draw()})
    this.#reader?.remove()
    video.append(this.#reader = reader)
    this.element.lang = shown.language
    this.#setMode()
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
    fill(this.element, [...this.#reader.track.activeCues ?? []].map(cue => h("p", {dir: "auto"}, h("span", cue.getCueAsHTML()))))
  }
}

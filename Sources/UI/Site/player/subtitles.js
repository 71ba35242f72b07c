// Subtitles: the browser reads the cues, and we draw them, so that they stand clear of the controls and look as the viewer likes.
import {fill, h, kept} from "../frame/dom.js"

export class Subtitles {
  element = h(".cues")
  /** The track that is chosen; null: none. */
  chosen = null
  #reader

  constructor(engine) {
    this.engine = engine
    this.restyle()
    // There the browser has to draw them.
    for (const type of ["enterpictureinpicture", "leavepictureinpicture"]) engine.video.addEventListener(type, () => this.#setMode())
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
    if (!shown) return
    const bytes = await link.bytes(shown.url, {signal})
    if (track !== this.chosen) return
    const src = URL.createObjectURL(new Blob([bytes], {type: "text/vtt"}))
    const reader = h("track", {src, kind: "subtitles", srclang: shown.language, onload: () => URL.revokeObjectURL(src), oncuechange: () => this.#draw()})
    this.#reader?.remove()
    video.append(this.#reader = reader)
    this.element.lang = shown.language
    this.#setMode()
  }

  #setMode() {
    if (this.#reader) this.#reader.track.mode = document.pictureInPictureElement ? "showing" : "hidden"
  }

  #draw() {
    fill(this.element, [...this.#reader.track.activeCues ?? []].map(cue => h("p", {dir: "auto"}, h("span", cue.getCueAsHTML()))))
  }
}

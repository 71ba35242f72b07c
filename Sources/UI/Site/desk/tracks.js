// @ts-check
// A video's audio and subtitles. Changes reach viewers without another encode of the video.
import {h} from "../frame/dom.js"
import {field} from "../frame/forms.js"
import {notice} from "../frame/notice.js"
import {ask, exchange} from "../staff/api.js"
import {Feed, patch} from "../staff/live.js"
import {bar, hint} from "../staff/parts.js"
import {button, fileButton, path, prompt, query, section} from "./parts.js"
import {Transfer} from "./transfer.js"

/** @typedef {import("../staff/api.js").Json} Json */

const UPLOAD_SECONDS = 120
const SUBTITLE_FILES = ".srt,.vtt,.ass,.ssa,.ttml,.dfxp,.itt,.xml,.scc,.stl"

export class Tracks {
  /** Grows whenever the published tracks may have changed. */
  changeCount = 0
  #list = h(".stack")
  /** @type {Json | undefined} */
  #encoding
  /** The dubs that are being uploaded, or whose upload has stopped. @type {Transfer[]} */
  #transfers = []
  #hadPending = false

  /** @param {() => string} videoID @param {() => void} onChange @param {AbortSignal} signal */
  constructor(videoID, onChange, signal) {
    this.videoID = videoID
    this.onChange = onChange
    this.uploaded = new Feed(() => `${this.#route}/subtitles`, 30)
    this.removed = new Feed(() => `${this.#route}/removed-tracks`, 30)
    this.pending = new Feed(() => `${this.#route}/track-changes`, 2)
    this.element = section("Audio and subtitles", this.#list, h(".actions",
      fileButton("Add subtitles", {accept: SUBTITLE_FILES}, ([file]) => this.#addSubtitles(file)),
      fileButton("Add a dub", {}, ([file]) => this.#addDub(file))))
    this.uploaded.run(signal, () => this.#draw())
    this.removed.run(signal, () => this.#draw())
    this.pending.run(signal, () => {
      const hasPending = this.pending.value?.changes.length > 0
      if (this.#hadPending && !hasPending) this.#changed()
      this.#hadPending = hasPending
      this.#draw()
    })
  }

  get #route() {
    return path`/api/v1/videos/${this.videoID()}`
  }

  /** @param {Json | undefined} encoding The published one. */
  show(encoding) {
    this.#encoding = encoding
    this.refresh()
  }

  refresh() {
    this.uploaded.refresh()
    this.removed.refresh()
    this.pending.refresh()
  }

  #changed() {
    this.changeCount++
    this.onChange()
  }

  /** The change may be published before the queue is read again. */
  #queued() {
    this.#hadPending = true
    this.refresh()
  }

  #draw() {
    /** @param {Json} track */
    const name = ({language, kind}) => language + (!kind || ["main", "full"].includes(kind) ? "" : `.${kind}`)
    /** @type {Json[]} */
    const audio = this.#encoding?.audio_tracks ?? []
    /** @type {string[]} */
    const published = this.#encoding?.subtitle_tracks.map(name) ?? []
    /** @type {Json[]} */
    const changes = this.pending.value?.changes ?? []
    /** @type {Json[]} */
    const removed = this.removed.value?.tracks ?? []
    /** @param {string} track */
    const formats = track => audio.filter(one => name(one) === track).map(one => one.format).join(", ")
    /** @param {string} track */
    const state = track =>
      published.includes(track) || changes.some(change => change.track === track) ? "" : "for the next encode"
    const subtitles = new Set([...published, ...this.uploaded.value?.tracks ?? []])
    patch(this.#list, h(".stack", h("p.alert", {role: "status"}, (this.uploaded.failure ?? this.pending.failure)?.message),
      h("ul.lines", [...new Set(audio.map(name))].map(track => this.#line("audio", track, formats(track))),
        [...subtitles].map(track => this.#line("subtitles", track, state(track))),
        removed.map(({type, track}) => this.#removedLine(type, track))),
      changes.map(({type, track, is_removal, problem}) => h(problem ? "p.alert" : "p",
        `${is_removal ? "Removing" : "Publishing"} ${type} ${track}`, problem ? `: ${problem}` : "…")),
      this.#transfers.filter(transfer => transfer.state !== "done").map(({file, sentBytes, problem}) =>
        h(".stack", h("p.whole", bar(`Upload of ${file.name}`, sentBytes / file.size)), h("p.alert", problem))),
      hint("Viewers get a change when they next start the title.")))
  }

  /** @param {string} type @param {string} track @param {string} details */
  #line(type, track, details) {
    const words = `${type} ${track}`
    const effect = h("p", "New playbacks and later encodes will not have it.")
    const remove = () => prompt(`Remove the ${words}`, effect, "Remove the track",
      () => ask("DELETE", `${this.#route}/${type}/${track}`).then(() => this.#queued()), {isDanger: true})
    return h("li", h("span.text", `${type === "audio" ? "Audio" : "Subtitles"} ${track}`, details && `: ${details}`),
      button("Remove", words, remove))
  }

  /** @param {string} type @param {string} track */
  #removedLine(type, track) {
    const words = `${type} ${track}`
    const effect = h("p", "The next encode will have it, if its source does.")
    const restore = () => prompt(`Restore the ${words}`, effect, "Restore the track",
      () => ask("DELETE", `${this.#route}/removed-tracks/${type}/${track}`).then(() => this.refresh()))
    return h("li", h("span.text", `Removed: ${words}`), button("Restore", words, restore))
  }

  /** @param {File} file */
  #addSubtitles(file) {
    const guess = file.name.match(/\.([a-z]{2,3}(-\w+)?(\.forced|\.sdh)?)\.\w+$/)?.[1]
    prompt("Add subtitles", [
      field("Track, such as en, en.forced or pt-BR.sdh", "track", {value: guess}),
      field("Encoding", "encoding", {required: false, placeholder: "Detected"}),
    ], "Add the track", async ({track, encoding}) => {
      const url = `${this.#route}/subtitles/${encodeURIComponent(track.trim())}?${query({encoding})}`
      const guessed = (await exchange("PUT", url, file, {seconds: UPLOAD_SECONDS})).headers.get("Guessed-Encoding")
      notice(guessed ? `Added. The file is not UTF-8, and was read as ${guessed}.` : "Added.")
      this.#queued()
    })
  }

  /** @param {File} file */
  #addDub(file) {
    if (!file.size) return notice(`${file.name} is empty.`)
    const guess = file.name.match(/\.([a-z]{2,3}(-\w+)?(\.commentary|\.description|\.original)?)\.\w+$/)?.[1]
    prompt("Add a dub", [
      field("Track, such as de or en.commentary", "dub", {value: guess}),
      field("Audio map, if the channels have no labels", "audio_map", {required: false, placeholder: "de=1-6"}),
    ], "Add the track", async ({dub, audio_map}) => {
      const transfer = new Transfer(file)
      transfer.onChange = () => {
        if (transfer.state === "done") this.#changed()
        this.#draw()
      }
      const recipe = {dub: dub.trim(), audio_map: audio_map?.trim() || undefined}
      await transfer.begin({videoID: this.videoID(), replaces: true, recipe, name: this.videoID()})
      this.#transfers = [...this.#transfers.filter(other => other.key !== transfer.key), transfer]
    })
  }
}

// @ts-check
// A title's video, subtitles and artwork.
import {fill, h} from "../frame/dom.js"
import {field, select} from "../frame/forms.js"
import {notice} from "../frame/notice.js"
import {ask, exchange, unlessMissing} from "../staff/api.js"
import {Feed, patch} from "../staff/live.js"
import {hint} from "../staff/parts.js"
import {isOver} from "./inbox.js"
import {button, capitalized, fileButton, jobLink, livePanel, moment, path, prompt, query, section} from "./parts.js"
import {Preview} from "./preview.js"

/** @typedef {import("../staff/api.js").Json} Json */

const MAX_JOBS = 3
const UPLOAD_SECONDS = 120
const POSTER_SHAPE = 2 / 3

/** The video of a film, or of one episode of a series, with its jobs and subtitles. */
export class Video {
  #chooser = h("div")
  #facts = h(".stack")
  #jobs = new Feed("/api/v1/encodes", 3)
  /** The published one. @type {Json | undefined} */
  #encoding
  /** The video and the jobs' states for which `#encoding` was read. */
  #readFor = ""
  #failure = ""

  /** @param {string} titleID @param {string} episodeID The one to show first, or empty. @param {AbortSignal} signal */
  constructor(titleID, episodeID, signal) {
    this.titleID = titleID
    this.id = episodeID || titleID
    this.preview = new Preview(signal)
    this.element = section("Video", this.#chooser, this.preview.element, this.#facts)
    const tracks = subtitles(() => this.id, signal)
    this.subtitles = tracks.element
    this.refreshSubtitles = tracks.refresh
    this.#jobs.run(signal, () => this.#update(signal))
  }

  /** @param {Json} title As it is saved. */
  follow({episodes}) {
    /** @type {string[][]} */
    const options = episodes.map((/** @type {Json} */ episode) =>
      [episode.episode_id, `S${episode.season_number}:E${episode.episode_number} ${episode.title}`])
    const choose = (id = "") => {
      this.id = id
      this.#jobs.refresh()
      this.refreshSubtitles()
    }
    if (!options.some(([id]) => id === this.id)) choose(options[0]?.[0] ?? this.titleID)
    this.#chooser.hidden = !options.length
    fill(this.#chooser, select("Episode", "episode", options, this.id, choose))
  }

  /** @param {AbortSignal} signal */
  async #update(signal) {
    const id = this.id
    /** @type {Json[]} */
    const jobs = this.#jobs.value?.jobs.filter((/** @type {Json} */ job) => job.video_id === id) ?? []
    const wanted = JSON.stringify([id, jobs.filter(isOver).map(job => [job.job_id, job.state])])
    if (wanted !== this.#readFor) {
      try {
        const encoding = await ask("GET", path`/api/v1/videos/${id}/encoding`).catch(unlessMissing)
        if (id !== this.id || signal.aborted) return
        if (encoding?.job_id !== this.#encoding?.job_id || !encoding?.job_id) this.preview.show(encoding)
        this.#encoding = encoding
        this.#readFor = wanted
        this.#failure = ""
      } catch (error) {
        this.#failure = /** @type {Error} */ (error).message
      }
    }
    const published = this.#encoding
    patch(this.#facts, h(".stack", h("p.alert", this.#failure), !published && hint("It has no published encode."),
      h("ul.jobs", jobs.slice(0, MAX_JOBS).map(job => h("li", jobLink(job, `Encode of ${moment(job.created_at_ms)}`),
        `: ${job.state === "published" && job.job_id !== published?.job_id ? "replaced" : job.state}`,
        !isOver(job) && `, ${job.progress_percent}%`))),
      h(".actions",
        h("a.button.small", {href: path`/desk/upload?id=${id}`}, published ? "Replace the video" : "Upload a video"),
        published?.job_id && h("a.button.small", {href: path`/desk/encode?job=${published.job_id}`}, "Report"))))
  }
}

/** @param {() => string} videoID @param {AbortSignal} signal */
function subtitles(videoID, signal) {
  const route = () => path`/api/v1/videos/${videoID()}/subtitles`
  /** @param {File[]} files */
  function add([file]) {
    const guess = file.name.match(/\.([a-z]{2,3}(-\w+)?(\.forced|\.sdh)?)\.\w+$/)?.[1]
    prompt("Add subtitles", [
      field("Track, such as en, en.forced or pt-BR.sdh", "track", {value: guess}),
      field("Encoding", "encoding", {required: false, placeholder: "Detected"}),
    ], "Add the track", async ({track, encoding}) => {
      const url = `${route()}/${encodeURIComponent(track.trim())}?${query({encoding})}`
      const guessed = (await exchange("PUT", url, file, {seconds: UPLOAD_SECONDS})).headers.get("Guessed-Encoding")
      notice(guessed ? `Added. The file is not UTF-8, and was read as ${guessed}.` : "Added.")
      panel.refresh()
    })
  }
  /** @param {string} track */
  const remove = track => prompt(`Remove the track ${track}`, h("p", "The next encode will not have it."),
    "Remove the track", () => ask("DELETE", `${route()}/${track}`).then(panel.refresh), {isDanger: true})
  const panel = livePanel("Subtitles", route, 30, ({tracks}) => [
    h("ul.lines", tracks.map((/** @type {string} */ track) =>
      h("li", h("span.text", track), button("Remove", `track ${track}`, () => remove(track))))),
    hint("A change takes effect with the next encode. Subtitles inside the source are kept as well."),
  ], signal)
  panel.element.append(h(".actions", fileButton("Add subtitles", {accept: ".srt,.vtt,.ass,.ssa"}, add)))
  return panel
}

/** @param {string} id @param {Video} video @param {AbortSignal} signal */
export function artwork(id, video, signal) {
  const alert = h("p.alert", {role: "alert"})
  /** @param {string} kind */
  function slot(kind) {
    const route = path`/api/v1/catalog/${id}/artwork/${kind}`
    const picture = h(".picture")
    let url = ""
    async function show() {
      const image = await exchange("GET", `${route}?width=320`).catch(unlessMissing)
      URL.revokeObjectURL(url)
      url = image ? URL.createObjectURL(image.body) : ""
      fill(picture, url ? h("img", {src: url, alt: `The ${kind}`}) : hint("None"))
    }
    /** @param {Error} error */
    const fail = error => fill(alert, `${capitalized(kind)}: ${error.message}`)
    /** @param {string} method @param {Blob} [image] */
    const send = (method, image) =>
      exchange(method, route, image, {seconds: UPLOAD_SECONDS}).then(show).then(() => fill(alert), fail)
    const useFrame = async () => send("PUT", await video.preview.frame(kind === "poster" ? POSTER_SHAPE : undefined))
    signal.addEventListener("abort", () => URL.revokeObjectURL(url))
    // An encode brings a frame for the kinds that have no image.
    video.preview.video.addEventListener("loadeddata", () => show().catch(fail))
    show().catch(fail)
    return h("li", picture, h(".text", h("b", capitalized(kind)), h(".actions",
      fileButton("Upload", {accept: "image/jpeg,image/png,image/webp", "aria-label": `Upload a ${kind}`},
        ([file]) => send("PUT", file)),
      kind !== "logo" && button("Use the frame", `as ${kind}`, useFrame),
      button("Remove", kind, () => send("DELETE")))))
  }
  return section("Artwork", hint("To use a frame, pause the video above at it."), alert,
    h("ul.lines", ["poster", "backdrop", "thumbnail", "logo"].map(slot)))
}

// @ts-check
// A title's video and artwork.
import {fill, h} from "../frame/dom.js"
import {field, select} from "../frame/forms.js"
import {ask, exchange, unlessMissing} from "../staff/api.js"
import {Feed, patch} from "../staff/live.js"
import {hint} from "../staff/parts.js"
import {isOver} from "./inbox.js"
import {button, capitalized, fileButton, jobLink, moment, path, query, section} from "./parts.js"
import {Preview} from "./preview.js"
import {Tracks} from "./tracks.js"

/** @typedef {import("../staff/api.js").Json} Json */

const MAX_JOBS = 3
const UPLOAD_SECONDS = 120
const POSTER_SHAPE = 2 / 3

/** The video of a film, or of one episode of a series, with its jobs and its tracks. */
export class Video {
  #chooser = h("div")
  #facts = h(".stack")
  /** Below the preview, for another panel's controls. */
  tools = h(".stack")
  #jobs = new Feed("/api/v1/encodes", 3)
  /** The published one. @type {Json | undefined} */
  #encoding
  /** The video and the jobs' states for which `#encoding` was read. */
  #readFor = ""
  #failure = ""

  /** @param {string} titleID @param {AbortSignal} signal */
  constructor(titleID, signal) {
    this.titleID = titleID
    this.signal = signal
    this.id = titleID
    this.preview = new Preview(signal)
    this.element = section("Video", this.#chooser, this.preview.element, this.tools, this.#facts)
    this.tracks = new Tracks(() => this.id, () => this.#jobs.refresh(), signal)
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
      this.tracks.refresh()
    }
    if (!options.some(([id]) => id === this.id)) choose(options[0]?.[0] ?? this.titleID)
    this.#chooser.hidden = !options.length
    fill(this.#chooser, select("Episode", "episode", options, this.id, choose))
  }

  /** @param {string} id The film's, or an episode's. @param {number} milliseconds */
  async showFrame(id, milliseconds) {
    this.id = this.#chooser.querySelector("select").value = id
    await this.#update(this.signal)
    await this.preview.showFrame(milliseconds)
  }

  /** @param {AbortSignal} signal */
  async #update(signal) {
    const id = this.id
    /** @type {Json[]} */
    const jobs = this.#jobs.value?.jobs.filter((/** @type {Json} */ job) => job.video_id === id) ?? []
    const wanted = JSON.stringify([id, jobs.filter(isOver).map(job => [job.job_id, job.state]), this.tracks.changeCount])
    if (wanted !== this.#readFor) {
      try {
        const encoding = await ask("GET", path`/api/v1/videos/${id}/encoding`).catch(unlessMissing)
        if (id !== this.id || signal.aborted) return
        if (encoding?.job_id !== this.#encoding?.job_id || !encoding?.job_id) this.preview.show(encoding)
        this.tracks.show(encoding)
        this.#encoding = encoding
        this.#readFor = wanted
        this.#failure = ""
      } catch (error) {
        this.#failure = /** @type {Error} */ (error).message
      }
    }
    const published = this.#encoding
    patch(this.#facts, h(".stack", h("p.alert", this.#failure), !published && hint("It has no published encode."),
      h("ul.jobs", jobs.slice(0, MAX_JOBS).map(job => jobLine(job, published))),
      h(".actions",
        h("a.button.small", {href: path`/desk/upload?id=${id}`}, published ? "Replace the video" : "Upload a video"),
        published?.job_id && h("a.button.small", {href: path`/desk/encode?job=${published.job_id}`}, "Report"))))
  }
}

/** @param {Json} job @param {Json | undefined} published */
function jobLine(job, published) {
  const {dub} = job.recipe
  const isReplaced = job.state === "published" && !dub && job.job_id !== published?.job_id
  return h("li", jobLink(job, `${dub ? `Dub ${dub}` : "Encode"} of ${moment(job.created_at_ms)}`),
    `: ${isReplaced ? "replaced" : job.state}`, !isOver(job) && `, ${job.progress_percent}%`)
}

/** @param {string} id @param {Video} video @param {AbortSignal} signal */
export function artwork(id, video, signal) {
  const alert = h("p.alert", {role: "alert"})
  const slots = h("ul.lines")
  let language = ""
  const draw = () => fill(slots, ["poster", "backdrop", "thumbnail", "logo"].map(slot))
  const choice = field("For viewers of one language, such as de", "artwork_language", {
    required: false, placeholder: "All languages", maxlength: 35,
    onchange(/** @type {{target: HTMLInputElement}} */ {target}) {
      language = target.value.trim()
      fill(alert)
      draw()
    },
  })
  /** @param {string} kind */
  function slot(kind) {
    const route = path`/api/v1/catalog/${id}/artwork/${kind}`
    const wish = {language}
    const picture = h(".picture")
    let url = ""
    async function show() {
      const image = await exchange("GET", `${route}?${query({...wish, width: 320})}`).catch(unlessMissing)
      URL.revokeObjectURL(url)
      url = image ? URL.createObjectURL(image.body) : ""
      fill(picture, url ? h("img", {src: url, alt: `The ${kind}`}) : hint("None"))
    }
    /** @param {Error} error */
    const fail = error => fill(alert, `${capitalized(kind)}: ${error.message}`)
    /** @param {string} method @param {Blob} [image] */
    const send = (method, image) => exchange(method, `${route}?${query(wish)}`, image, {seconds: UPLOAD_SECONDS})
      .then(show).then(() => fill(alert), fail)
    const useFrame = async () => send("PUT", await video.preview.frame(kind === "poster" ? POSTER_SHAPE : undefined))
    signal.addEventListener("abort", () => URL.revokeObjectURL(url))
    // An encode brings a frame for the kinds that have no image.
    video.preview.element.addEventListener("loadeddata", () => show().catch(fail), {capture: true})
    show().catch(fail)
    return h("li", picture, h(".text", h("b", capitalized(kind)), h(".actions",
      fileButton("Upload", {accept: "image/jpeg,image/png,image/webp", "aria-label": `Upload a ${kind}`},
        ([file]) => send("PUT", file)),
      kind !== "logo" && button("Use the frame", `as ${kind}`, useFrame),
      button("Remove", kind, () => send("DELETE")))))
  }
  return section("Artwork", hint("To use a frame, pause the video at it."), choice, alert, draw())
}

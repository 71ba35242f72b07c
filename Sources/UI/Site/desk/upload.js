// @ts-check
// Sources to upload. They go on while the editor is on another screen.
import {fill, h} from "../frame/dom.js"
import {field, form} from "../frame/forms.js"
import {notice} from "../frame/notice.js"
import {ask, describe, session} from "../staff/api.js"
import {bytes} from "../staff/format.js"
import {patch} from "../staff/live.js"
import {bar, hint} from "../staff/parts.js"
import {readDrop} from "./drop.js"
import {button, checkbox, dropZone, fileButton, ID_RULE, jobLink, page, parameter, path} from "./parts.js"
import {recipe, recipeFields} from "./recipe.js"
import {seasonForm} from "./season.js"
import {Transfer} from "./transfer.js"

/** @typedef {import("../staff/api.js").Json} Json */

/** The newest first. @type {{transfer: Transfer, element: HTMLElement, member: string}[]} */
let cards = []

addEventListener("beforeunload", event => {
  if (cards.some(({transfer}) => transfer.state === "uploading")) event.preventDefault()
})

export function uploadScreen() {
  const videoID = parameter("id")
  const seriesID = parameter("series")
  const seasons = h(".stack")
  const list = h(".columns")
  const draw = () => fill(list, cards.filter(card => card.member === session.name).map(card => card.element))
  /** Episodes are sent one after another, so that the first can be encoded early. */
  let turn = Promise.resolve()

  /** @param {Transfer} transfer @param {string} id */
  function add(transfer, id) {
    const earlier = cards.find(card => card.transfer.key === transfer.key)
    const isRunning = earlier?.transfer.state === "uploading"
    if (isRunning) notice(`${transfer.file.name} is being uploaded already.`)
    else cards = [card(transfer, id), ...cards.filter(card => card !== earlier)]
    draw()
    return !isRunning
  }

  /** @param {Json} video @param {import("./transfer.js").Order} order */
  async function uploadEpisode(video, order) {
    const transfer = new Transfer(video.file, video.sidecars)
    if (!add(transfer, order.videoID)) return
    await transfer.begin(order, turn)
    turn = transfer.ended
  }

  /** @param {File[]} dropped */
  async function sortOut(dropped) {
    for (const file of dropped.filter(file => !file.size)) notice(`${file.name} is empty.`)
    const files = dropped.filter(file => file.size)
    if (videoID) return files.forEach(file => add(new Transfer(file), videoID))
    const series = seriesID ? await ask("GET", path`/api/v1/catalog/${seriesID}`) : undefined
    const {films, shows, problems} = await readDrop(files, series?.title)
    if (series && shows.length > 1) throw new Error("These files are of several series. Drop them one series at a time.")
    for (const film of films.reverse()) add(new Transfer(film.file, film.sidecars), "")
    const forms = await Promise.all(shows.map(async videos => {
      const {video_id, title} = series ?? await seriesNamed(videos[0].title) ?? newSeries(videos[0])
      return seasonForm(videos, {id: video_id, name: title}, problems, uploadEpisode)
    }))
    fill(seasons, forms, !forms.length && problems.map(text => h("p.alert", {role: "alert"}, text)))
  }

  /** @param {File[]} files */
  const take = files => sortOut(files).catch(error => fill(seasons, h("p.alert", {role: "alert"}, error.message)))
  let words = "Drop films or a season here, with their subtitles. By default, each film becomes a draft."
  if (videoID) words = `Drop the video for ${videoID} here.`
  if (seriesID) words = `Drop episodes of ${seriesID} here, with their subtitles.`
  draw()
  const zone = dropZone(words, fileButton("Choose videos", {multiple: !videoID}, take), take)
  return page("Upload", null, zone, seasons, list)
}

/** Its ID becomes its public URL, so it lacks the digest that a library import adds. @param {Json} video */
const newSeries = ({video_id, title}) => ({video_id: video_id.replace(/-[0-9a-f]{8}$/, ""), title})

/** @param {string} name @returns {Promise<Json | undefined>} */
async function seriesNamed(name) {
  /** @type {Json[]} */
  const titles = (await ask("GET", path`/api/v1/catalog-entries?q=${name}`)).titles
  const found = titles.filter(one => one.type === "series" && one.title.toLowerCase() === name.toLowerCase())
  return found.length === 1 ? found[0] : undefined
}

/** @param {Transfer} transfer @param {string} videoID The title that it is for, or empty. */
function card(transfer, videoID) {
  const {file} = transfer
  const body = h("div", orderForm(transfer, videoID))
  const element = h("section.panel", h("h2.clipped", {dir: "auto"}, file.name), body)
  transfer.onChange = () => patch(body, h("div", progress(transfer)))
  return {transfer, element, member: session.name}
}

/** @param {Transfer} transfer @param {string} videoID */
function orderForm(transfer, videoID) {
  const earlier = !videoID || videoID === transfer.record.order?.videoID ? transfer.record.order : undefined
  const name = transfer.file.name.replace(/\.\w+$/, "").replace(/[._]+/g, " ").trim()
  const slug = name.normalize("NFKD").toLowerCase().replace(/\p{M}/gu, "").match(/[a-z0-9]+/g)?.join("-").slice(0, 100)
  return form([
    hint(bytes(transfer.file.size), transfer.sidecars.map(({file}) => `, with ${file.name}`),
      earlier && ". An earlier upload of this file will be resumed."),
    h(".pair", !videoID && field("Name", "name", {value: earlier?.name ?? name}),
      field("ID", "id", {...ID_RULE, value: videoID || (earlier?.videoID ?? slug), readonly: !!videoID})),
    recipeFields(earlier?.recipe ?? {}),
    !videoID && checkbox("If a title has this ID, give it this video", "replaces"),
    !videoID && checkbox("Publish a new title. Without a rating, only adults see it", "publish", earlier?.publish),
  ], "Start the upload", (/** @type {Json} */ values) => transfer.begin({
    videoID: values.id, name: values.name ?? name, replaces: !!(videoID || values.replaces),
    recipe: recipe(values), publish: values.publish ? true : undefined,
  }), {describe})
}

/** @param {Transfer} transfer */
function progress(transfer) {
  const {file, sentBytes, state, problem, job, record} = transfer
  const id = record.order?.videoID
  return h(".stack",
    h("p.whole", bar(`Upload of ${file.name}`, sentBytes / file.size)),
    hint(job ? "Uploaded, and queued for encoding." : `${bytes(sentBytes)} of ${bytes(file.size)}`),
    h("p.alert", {role: "alert"}, [problem, ...transfer.refusals].filter(Boolean).join("\n")),
    h(".actions", h("a.button.small", {href: path`/desk/title?id=${id}`, "aria-label": `Edit ${id}`}, "Edit"),
      state === "uploading" && button("Pause", file.name, () => transfer.stop()),
      state === "stopped" && button("Resume", file.name, () => void transfer.resume()),
      job && jobLink(job, "Follow the encode")))
}

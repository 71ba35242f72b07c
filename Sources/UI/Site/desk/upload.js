// @ts-check
// Sources to upload. They go on while the editor is on another screen.
import {fill, h} from "../frame/dom.js"
import {field, form, select} from "../frame/forms.js"
import {notice} from "../frame/notice.js"
import {describe, session} from "../staff/api.js"
import {bytes} from "../staff/format.js"
import {patch} from "../staff/live.js"
import {bar, hint} from "../staff/parts.js"
import {button, checkbox, dropZone, fileButton, jobLink, page, parameter, path} from "./parts.js"
import {Transfer} from "./transfer.js"

/** @typedef {import("../staff/api.js").Json} Json */

export const ID_RULE = {
  pattern: "[A-Za-z0-9_.\\-]{1,128}", title: "Up to 128 letters, digits, hyphens, underscores or dots.",
}
const PRESETS = [
  ["", "The node’s default"], ["veryfast", "Very fast"], ["faster", "Faster"], ["medium", "Medium"], ["slow", "Slow"],
]

/** The newest first. @type {{transfer: Transfer, element: HTMLElement, member: string}[]} */
let cards = []

addEventListener("beforeunload", event => {
  if (cards.some(({transfer}) => transfer.state === "uploading")) event.preventDefault()
})

export function uploadScreen() {
  const videoID = parameter("id")
  const list = h(".columns")
  const draw = () => fill(list, cards.filter(card => card.member === session.name).map(card => card.element))
  /** @param {File[]} files */
  function take(files) {
    for (const file of files.reverse()) {
      const transfer = new Transfer(file)
      const earlier = cards.find(card => card.transfer.key === transfer.key)
      if (!file.size) notice(`${file.name} is empty.`)
      else if (earlier?.transfer.state === "uploading") notice(`${file.name} is being uploaded already.`)
      else cards = [card(transfer, videoID), ...cards.filter(card => card !== earlier)]
    }
    draw()
  }
  draw()
  const words = videoID ? `Drop the video for ${videoID} here.` : "Drop videos here. Each becomes a draft."
  return page("Upload", null, dropZone(words, fileButton("Choose videos", {multiple: !videoID}, take), take), list)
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
    hint(bytes(transfer.file.size), earlier && ". An earlier upload of this file will be resumed."),
    h(".pair", !videoID && field("Name", "name", {value: earlier?.name ?? name}),
      field("ID", "id", {...ID_RULE, value: videoID || (earlier?.videoID ?? slug), readonly: !!videoID})),
    select("Encoder effort", "preset", PRESETS, earlier?.recipe.preset ?? ""),
    field("Audio map, if the channels have no labels", "audio_map",
      {value: earlier?.recipe.audio_map ?? "", placeholder: "en=1-6 de=7,8", required: false}),
    field("Stream of bitmap subtitles to burn in", "burn_subtitles",
      {value: earlier?.recipe.burn_subtitles ?? "", type: "number", min: 0, placeholder: "None", required: false}),
    h(".stack", checkbox("Make a fast rendition first", "quick_first", earlier?.recipe.quick_first),
      checkbox(videoID ? "Encrypt it, if it is not already" : "Encrypt it", "protection", !!earlier?.recipe.protection),
      !videoID && checkbox("If a title has this ID, give it this video", "replaces")),
  ], "Start the upload", (/** @type {Json} */ values) => transfer.begin({
    videoID: values.id, name: values.name ?? name, replaces: !!(videoID || values.replaces),
    recipe: {
      preset: values.preset || undefined, quick_first: values.quick_first ? true : undefined,
      // Safari cannot decrypt cenc.
      protection: values.protection ? "cbcs" : undefined, audio_map: values.audio_map?.trim() || undefined,
      burn_subtitles: values.burn_subtitles ? Number(values.burn_subtitles) : undefined,
    },
  }), {describe})
}

/** @param {Transfer} transfer */
function progress(transfer) {
  const {file, sentBytes, state, problem, job, record} = transfer
  const id = record.order?.videoID
  return h(".stack",
    h("p.whole", bar(`Upload of ${file.name}`, sentBytes / file.size)),
    hint(job ? "Uploaded, and queued for encoding." : `${bytes(sentBytes)} of ${bytes(file.size)}`),
    h("p.alert", {role: "alert"}, problem),
    h(".actions", h("a.button.small", {href: path`/desk/title?id=${id}`, "aria-label": `Edit ${id}`}, "Edit"),
      state === "uploading" && button("Pause", file.name, () => transfer.stop()),
      state === "stopped" && button("Resume", file.name, () => void transfer.resume()),
      job && jobLink(job, "Follow the encode")))
}

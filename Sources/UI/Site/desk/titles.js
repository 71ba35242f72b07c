// @ts-check
// All titles, in any state.
import {h} from "../frame/dom.js"
import {field, select} from "../frame/forms.js"
import {ask} from "../staff/api.js"
import {go} from "../staff/frame.js"
import {column, hint, table} from "../staff/parts.js"
import {editTitles} from "./bulk-edit.js"
import {button, counted, ID_RULE, livePanel, page, parameter, path, prompt, query, titleBadge, titleLink}
  from "./parts.js"
import {Selection} from "./selection.js"

/** @typedef {import("../staff/api.js").Json} Json */

const PAGE_TITLES = 50
const STATUSES = [
  ["", "Any"], ["draft", "Draft"], ["scheduled", "Scheduled"], ["live", "Live"], ["withdrawn", "Withdrawn"],
  ["deleted", "Deleted"],
]

const TYPES = [["", "Any"], ["movie", "Films"], ["series", "Series"]]
const GAPS = [
  ["", "Nothing"], ["subtitles", "Subtitles or captions"], ["audio", "Audio in a language"],
  ["translation", "A translation"], ["video", "A video"], ["rating", "A rating"], ["genres", "Genres"],
  ["synopsis", "A synopsis"],
]
const BY_LANGUAGE = ["subtitles", "audio", "translation"]
const MAX_PAGE_TITLES = 500

/** @param {Json} wanted @param {Json} [more] */
function route({lacks, language, ...rest}, more = {}) {
  let gap = {lacks: lacks === "audio" || lacks === "translation" ? "" : lacks}
  if (language && BY_LANGUAGE.includes(lacks)) gap = {lacks: "", [`lacks_${lacks}`]: language}
  return `/api/v1/catalog-entries?${query({...rest, ...gap, ...more})}`
}

/** @param {Json} wanted @returns {Promise<string[]>} */
async function allIDs(wanted) {
  const ids = new Set()
  for (let offset = 0; ; offset += MAX_PAGE_TITLES) {
    const {titles} = await ask("GET", route(wanted, {offset, limit: MAX_PAGE_TITLES}))
    for (const title of titles) ids.add(title.video_id)
    if (titles.length < MAX_PAGE_TITLES) return [...ids]
  }
}

/** @param {AbortSignal} signal */
export function titlesScreen(signal) {
  /** @type {Json} */
  const wanted = Object.fromEntries(["q", "status", "type", "genre", "lacks", "language"].map(name => [name, parameter(name)]))
  wanted.offset = Number(parameter("offset")) || 0
  const selection = new Selection("video_id")

  /** The URL keeps it, for the way back from a title. @param {Json} changed */
  function choose(changed) {
    Object.assign(wanted, {offset: 0}, changed)
    history.replaceState(null, "", `/desk/titles?${query(wanted)}`)
    language.hidden = !BY_LANGUAGE.includes(wanted.lacks)
    list.refresh()
  }

  /** @param {Json} found */
  const draw = ({titles, total}) => [
    table("Titles", [
      selection.column(titles), column("Title", title => titleLink(title.video_id, title.title)),
      column("Status", title => titleBadge(title)),
      column("Video", title => title.is_available ? "Encoded" : "None"),
      column("Subtitles", title => title.subtitle_languages?.join(", ")),
      column("Rating", title => title.maturity_rating),
      column("Type", title => title.type === "series" ? "Series" : "Film"),
      column("Year", title => title.release_year),
      column("ID", title => h("code.clipped", title.video_id)),
    ], titles, "No title matches."),
    total > 0 && h(".actions",
      hint(`${wanted.offset + 1} to ${wanted.offset + titles.length} of ${counted(total, "title")}`),
      wanted.offset + PAGE_TITLES < total
        && button("Next", "page", () => choose({offset: wanted.offset + PAGE_TITLES})),
      wanted.offset > 0 && button("Previous", "page", () =>
        choose({offset: Math.max(0, wanted.offset - PAGE_TITLES)})),
      button("Edit selected", "titles", () => editTitles(selection.rows.map(title => title.video_id), list.refresh)),
      button(`Edit all ${total}`, "", async () => editTitles(await allIDs(wanted), list.refresh))),
  ]
  /** @param {string} label @param {string} name @param {string} event @param {Json} more */
  const typed = (label, name, event, more) => field(label, name, {
    required: false, value: wanted[name], maxlength: 128, ...more,
    [event]: (/** @type {{target: HTMLInputElement}} */ {target}) => choose({[name]: target.value.trim()}),
  })
  /** @param {string} label @param {string} name @param {string[][]} options */
  const chosen = (label, name, options) =>
    select(label, name, options, wanted[name], (/** @type {string} */ value = "") => choose({[name]: value}))
  const language = typed("In the language", "language", "onchange", {placeholder: "Such as de"})
  language.hidden = !BY_LANGUAGE.includes(wanted.lacks)
  const controls = h(".filter-fields", typed("Find by name or ID", "q", "oninput", {type: "search"}),
    chosen("Status", "status", STATUSES), chosen("Type", "type", TYPES),
    typed("Genre", "genre", "onchange", {placeholder: "Any"}), chosen("Lacks", "lacks", GAPS), language)
  const list = livePanel("Catalogue", () => route(wanted), 10, draw, signal, {controls})
  list.element.append(selection.failures)
  const create = () => prompt("New title", field("ID", "id", ID_RULE), "Continue", ({id}) =>
    go(path`/desk/title?id=${id}`))
  return page("Titles", button("New title", "", create), list.element)
}

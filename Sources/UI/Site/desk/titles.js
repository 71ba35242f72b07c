// @ts-check
// All titles, in any state.
import {h} from "../frame/dom.js"
import {field, select} from "../frame/forms.js"
import {go} from "../staff/frame.js"
import {column, hint, table} from "../staff/parts.js"
import {button, counted, ID_RULE, livePanel, page, parameter, path, prompt, query, titleBadge, titleLink}
  from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

const PAGE_TITLES = 50
const STATUSES = [
  ["", "Any"], ["draft", "Draft"], ["scheduled", "Scheduled"], ["live", "Live"], ["withdrawn", "Withdrawn"],
  ["deleted", "Deleted"],
]

/** @param {AbortSignal} signal */
export function titlesScreen(signal) {
  const wanted = {q: parameter("q"), status: parameter("status"), offset: Number(parameter("offset")) || 0}

  /** The URL keeps it, for the way back from a title. @param {Json} changed */
  function choose(changed) {
    Object.assign(wanted, {offset: 0}, changed)
    history.replaceState(null, "", `/desk/titles?${query(wanted)}`)
    list.refresh()
  }

  /** @param {Json} found */
  const draw = ({titles, total}) => [
    table("Titles", [
      column("Title", title => titleLink(title.video_id, title.title)),
      column("Status", title => titleBadge(title)),
      column("Video", title => title.is_available ? "Encoded" : "None"),
      column("Type", title => title.type === "series" ? "Series" : "Film"),
      column("Year", title => title.release_year),
      column("ID", title => h("code.clipped", title.video_id)),
    ], titles, "No title matches."),
    total > 0 && h(".actions",
      hint(`${wanted.offset + 1} to ${wanted.offset + titles.length} of ${counted(total, "title")}`),
      wanted.offset + PAGE_TITLES < total
        && button("Next", "page", () => choose({offset: wanted.offset + PAGE_TITLES})),
      wanted.offset > 0 && button("Previous", "page", () =>
        choose({offset: Math.max(0, wanted.offset - PAGE_TITLES)}))),
  ]
  const controls = h(".pair",
    field("Find by name or ID", "q", {
      type: "search", required: false, value: wanted.q, maxlength: 128,
      oninput: (/** @type {{target: HTMLInputElement}} */ {target}) => choose({q: target.value.trim()}),
    }),
    select("Status", "status", STATUSES, wanted.status, (/** @type {string} */ status = "") => choose({status})))
  const list = livePanel("Catalogue", () => `/api/v1/catalog-entries?${query(wanted)}`, 10, draw, signal, {controls})
  const create = () => prompt("New title", field("ID", "id", ID_RULE), "Continue", ({id}) =>
    go(path`/desk/title?id=${id}`))
  return page("Titles", button("New title", "", create), list.element)
}

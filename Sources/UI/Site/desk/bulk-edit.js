// @ts-check
// One change to many titles: a form, a preview of what would change, and then the change.
import {h} from "../frame/dom.js"
import {field, select} from "../frame/forms.js"
import {notice} from "../frame/notice.js"
import {ask} from "../staff/api.js"
import {column, hint, table, textColumn} from "../staff/parts.js"
import {LABELS} from "./fields.js"
import {counted, items, prompt} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

/** The API's limit. */
const TITLES_AT_ONCE = 250
const MAX_SHOWN = 200
const STATES = [["", "As it is"], ["live", "Live, or as scheduled"], ["draft", "Draft"], ["withdrawn", "Withdrawn"]]

/** @param {string[]} ids @param {Json} change @returns {Promise<Json[]>} */
async function send(ids, change) {
  const titles = []
  for (let start = 0; start < ids.length; start += TITLES_AT_ONCE) {
    const body = {...change, video_ids: ids.slice(start, start + TITLES_AT_ONCE)}
    titles.push(...(await ask("POST", "/api/v1/catalog-edits", body, {seconds: 20})).titles)
  }
  return titles
}

/** @param {Json} title */
const outcome = title => title.problem ? h("span.alert", title.problem) : title.changes.map((/** @type {Json} */ change) =>
  h("div", `${LABELS[change.field]}: `, h("bdi", change.old || "none"), " → ", h("bdi", change.new || "none")))

/** @param {string[]} ids @param {() => void} onChange */
export function editTitles(ids, onChange) {
  const optional = {required: false, placeholder: "As it is"}
  prompt(`Edit ${counted(ids.length, "title")}`, [
    h(".pair", select("State", "state", STATES, ""), field("Maturity rating", "maturity_rating", optional)),
    h(".pair", field("Licensor", "licensor", optional),
      field("Popularity", "popularity", {...optional, type: "number", min: 0, max: 1000})),
    field("Add genres, with commas between", "add_genres", {required: false}),
    field("Remove genres", "remove_genres", {required: false}),
  ], "Preview", async values => {
    const change = {
      state: values.state || undefined, maturity_rating: values.maturity_rating.trim() || undefined,
      licensor: values.licensor.trim() || undefined, popularity: values.popularity ? Number(values.popularity) : undefined,
      add_genres: items(values.add_genres), remove_genres: items(values.remove_genres),
    }
    confirm(await send(ids, {...change, is_preview: true}), change, onChange)
  })
}

/** @param {Json[]} titles The preview. @param {Json} change @param {() => void} onChange */
function confirm(titles, change, onChange) {
  const changing = titles.filter(title => title.changes.length)
  const refused = titles.filter(title => title.problem)
  const shown = [...refused, ...changing]
  prompt(`${counted(changing.length, "title")} would change`, h(".stack.changes",
    hint(`${titles.length - shown.length} are as wanted already, and ${refused.length} cannot be changed.`,
      shown.length > MAX_SHOWN && ` These are the first ${MAX_SHOWN}.`),
    table("Preview", [column("Title", title => h("bdi.clipped", title.title || title.video_id)),
      textColumn("Change", outcome)], shown.slice(0, MAX_SHOWN), "Nothing would change.")),
  `Change ${counted(changing.length, "title")}`, async () => {
    const done = await send(changing.map(title => title.video_id), change).finally(onChange)
    const failed = done.filter(title => title.problem)
    if (failed.length) {
      throw new Error(`All are changed but ${failed.length}, such as ${failed[0].video_id}: ${failed[0].problem}`)
    }
    notice(`Changed ${counted(done.length, "title")}.`)
  })
}

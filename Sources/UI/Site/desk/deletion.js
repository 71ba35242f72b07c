// @ts-check
// Deletes a title, and undoes that.
import {h} from "../frame/dom.js"
import {ask, unlessMissing} from "../staff/api.js"
import {go} from "../staff/frame.js"
import {button, moment, path, prompt, section} from "./parts.js"

/** @param {string} id */
const route = id => path`/api/v1/catalog/${id}/deletion`
const showAgain = () => go(location.pathname + location.search, {isRedirect: true})

/** @param {string} id @param {import("../staff/api.js").Json} title As it is saved. */
export const deleteButton = (id, title) => button("Delete", id, () => prompt(`Delete “${title.title ?? id}”`,
  h("p", "Its ID is ", h("code", id), ".",
    ` It is hidden at once${title.type === "series" ? ", with all its episodes" : ""}.`,
    " You can undo that for 7 days. Then its entry and its media are removed. Reports keep its minutes."),
  "Delete it", () => ask("PUT", route(id)).then(showAgain), {isDanger: true}))

/** Nothing unless the title is deleted. @param {string} id */
export async function deletedPanel(id) {
  const deadline = (await ask("GET", route(id)).catch(unlessMissing))?.undo_until_ms
  return deadline && section("Deleted", h("p", `Its entry and its media will be removed after ${moment(deadline)}.`),
    h(".actions", button("Undo the deletion", "", () => ask("DELETE", route(id)).then(showAgain), {isPrimary: true})))
}

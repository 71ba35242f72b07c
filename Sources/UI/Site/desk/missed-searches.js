// @ts-check
// What viewers search for and do not find, and making such a query another name of a title.
import {h} from "../frame/dom.js"
import {ask, exchange, read} from "../staff/api.js"
import {hint, numberColumn, table, textColumn} from "../staff/parts.js"
import {button, livePanel, page, path, prompt} from "./parts.js"
import {number} from "./report-parts.js"
import {titlePicker} from "./title-picker.js"

/** @typedef {import("../staff/api.js").Json} Json */

/** @param {string} id @param {string} alias */
async function addAlias(id, alias) {
  const route = path`/api/v1/catalog/${id}`
  const answer = await exchange("GET", route)
  const {aliases = []} = await read(answer)
  if (aliases.includes(alias)) return
  await ask("PATCH", route, {aliases: [...aliases, alias]}, {headers: {"If-Match": answer.headers.get("ETag") ?? ""}})
}

/** @param {string} query @param {() => void} onChange */
function chooseTitles(query, onChange) {
  const picker = titlePicker([])
  prompt("Add an alias", [h("p", "Viewers who search for “", h("bdi", query), "” will find these titles."), picker.element],
    "Add the alias", async () => {
      if (!picker.ids().length) throw new Error("Choose a title first.")
      for (const id of picker.ids()) await addAlias(id, query)
      onChange()
    })
}

/** @param {AbortSignal} signal */
export function missedSearchesScreen(signal) {
  const refresh = () => { list.refresh() }
  const list = livePanel("Not found in the last 30 days", "/api/v1/missed-searches", 30, ({queries}) => [
    table("Searches", [
      textColumn("Query", one => h("bdi", one.query)),
      numberColumn("Searches", one => number(one.searches)),
      numberColumn("Actions", one => button("Add as alias", one.query, () => chooseTitles(one.query, refresh))),
    ], queries, "No search has failed for three accounts."),
    hint("No live title has all the words of these queries. One is listed once three accounts have made it."),
  ], signal)
  return page("Searches", null, list.element)
}

// @ts-check
// The dialog of a take-down, which names what will stop.
import {h} from "../frame/dom.js"
import {field} from "../frame/forms.js"
import {ask} from "../staff/api.js"
import {hint} from "../staff/parts.js"
import {counted, parameter, path, prompt} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

/** @param {string} id @param {Json} title As it is saved. @param {() => void} onChange */
export function askToTakeDown(id, title, onChange) {
  const name = [h("b", h("bdi", title.title ?? id)), " (", h("code", id), ")"]
  const seriesID = parameter("series")
  let kind = "film"
  let effect = [h("p", "This stops the film ", name, ".")]
  if (seriesID) {
    kind = "episode"
    effect = [h("p", "This stops only the episode ", name, " of the series ", h("code", seriesID), ".")]
  } else if (title.type === "series") {
    kind = "whole series"
    effect = [
      h("p", "This stops the whole series ", name, `, with its ${counted(title.episodes.length, "episode")}.`),
      hint("To take down one episode, open it under “Episodes and releases”."),
    ]
  }
  prompt(`Take the ${kind} down`, [
    effect, h("p", "Nobody can start it in any country. Its streams end within minutes, and so do its downloads"
      + " once their devices are online."),
    field("Why", "why"),
  ], `Take the ${kind} down`, values => ask("PUT", path`/api/v1/licences/${id}/take-down`, values).then(onChange),
  {isDanger: true})
}

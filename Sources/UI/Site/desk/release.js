// @ts-check
// The fields with which an editor releases episodes at once or weekly.
import {field, select} from "../frame/forms.js"
import {Refusal} from "../staff/api.js"
import {checkbox, TIME_ZONE} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

const PACES = [["draft", "Keep as drafts"], ["together", "All at once"], ["weekly", "One a week"]]

/** @param {string} pace */
export const releaseFields = pace => [
  select("Release", "pace", PACES, pace),
  field(`From (${TIME_ZONE}), or empty for now`, "from", {type: "datetime-local", required: false}),
  checkbox("Show the names and dates before then", "announce"),
]

/**
 * The state and date of an episode. Weekly dates keep their local time when daylight saving time begins or ends.
 * @param {Json} values Of `releaseFields`. @param {number} index Among those that are released.
 */
export function release({pace, from, announce}, index) {
  if (pace === "draft" && (from || announce)) throw new Refusal(400, "Drafts have no date. Choose a release.", "/from")
  if (pace === "draft") return {state: "draft"}
  if (pace === "together" && !from && announce) throw new Refusal(400, "An announcement needs a date.", "/from")
  const days = pace === "weekly" ? 7 * index : 0
  if (!from && !days) return {state: "live"}
  const date = from ? new Date(from) : new Date()
  return {state: "live", live_from_ms: date.setDate(date.getDate() + days), is_announced: Boolean(announce)}
}

/** @param {Json} episode */
export const label = episode => `S${episode.season_number}:E${episode.episode_number}`

/** @param {string} seriesID @param {Json} episode */
export const episodeID = (seriesID, {season_number = "", episode_number = ""}) =>
  `${seriesID}-s${season_number}e${episode_number}`

// @ts-check
// A series' saved episodes, each with its state, its date and its video.
import {h} from "../frame/dom.js"
import {field, select} from "../frame/forms.js"
import {ask, Refusal} from "../staff/api.js"
import {Feed} from "../staff/live.js"
import {column, hint, table} from "../staff/parts.js"
import {isOver} from "./inbox.js"
import {button, capitalized, jobLink, livePanel, moment, path, prompt, titleBadge} from "./parts.js"
import {label, release, releaseFields} from "./release.js"

/** @typedef {import("../staff/api.js").Json} Json */

/** @param {Json} episode */
const announcement = ({is_announced, status}) => is_announced && status === "scheduled" ? ", announced" : ""

/** @param {string} id @param {AbortSignal} signal */
export function schedule(id, signal) {
  const route = path`/api/v1/catalog/${id}/episodes`
  const jobs = new Feed("/api/v1/encodes", 5)
  /** @param {Json} one */
  const name = one => h("a.link.clipped", {href: path`/desk/title?id=${one.episode_id}&series=${id}`}, one.title)
  /** @param {Json} one */
  function video(one) {
    /** @type {Json | undefined} */
    const job = jobs.value?.jobs.find((/** @type {Json} */ {video_id}) => video_id === one.episode_id)
    if (job && !isOver(job)) return jobLink(job, `Encoding, ${job.progress_percent}%`)
    if (one.has_video || job?.state === "published") return "Encoded"
    if (job && job.state !== "cancelled") return jobLink(job, capitalized(job.state))
    return h("a.link", {href: path`/desk/upload?id=${one.episode_id}`, "aria-label": `Upload ${label(one)}`}, "Upload")
  }
  const panel = livePanel("Episodes and releases", route, 30, ({episodes}) => [
    table("Releases", [
      column("Episode", label), column("Name", name),
      column("State", titleBadge),
      column("From", one => one.live_from_ms && moment(one.live_from_ms) + announcement(one)),
      column("Video", video), column("Subtitles", one => one.subtitle_languages?.join(", ")),
      column("Own rating", one => one.maturity_rating),
    ], episodes, "It has no episodes yet."),
    h(".actions", h("a.button.small", {href: path`/desk/upload?series=${id}`}, "Upload episodes"),
      episodes.length > 0 && button("Release a season", "", () => releaseSeason(route, panel.refresh))),
  ], signal)
  jobs.run(signal, panel.refresh)
  panel.element.classList.add("schedule")
  return panel
}

/** @param {string} route @param {() => void} onChange */
async function releaseSeason(route, onChange) {
  /** @returns {Promise<Json[]>} */
  const read = async () => (await ask("GET", route)).episodes
  const seasons = [...new Set((await read()).map(one => String(one.season_number)))]
  prompt("Release a season", [
    h(".pair", select("Season", "season", seasons.map(one => [one, one === "0" ? "Specials" : one]), seasons.at(-1)),
      field("From episode", "first", {type: "number", min: 0, placeholder: "The first unreleased", required: false})),
    releaseFields("weekly"), hint("A later date hides an episode that is live. Withdrawn episodes stay so."),
  ], "Save the release", async values => {
    const season = (await read()).filter(one => String(one.season_number) === values.season)
    const lastReleased = season.filter(one => one.status === "live" && one.has_video).at(-1)
    const first = values.first ? Number(values.first) : (lastReleased?.episode_number ?? -1) + 1
    const chosen = season.filter(one => one.episode_number >= first)
    if (!chosen.length) throw new Refusal(400, "No unreleased episode is left. Enter the first one to change.", "/first")
    const episodes = chosen.map((one, index) => ({episode_id: one.episode_id, ...release(values, index)}))
    await ask("PUT", route, {episodes, skip_withdrawn: true})
    onChange()
  })
}

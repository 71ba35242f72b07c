// @ts-check
// The markers that viewers get, wherever they come from, and the detector's proposals.
import {h} from "../frame/dom.js"
import {ask} from "../staff/api.js"
import {column, hint, table} from "../staff/parts.js"
import {badge, button, capitalized, counted, livePanel, path} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

/** @param {number} milliseconds */
const time = milliseconds => new Date(milliseconds).toISOString().slice(11, 19).replace(/^00:/, "")

/** @param {string} id @param {import("./media.js").Video} player @param {AbortSignal} signal */
export function markerReview(id, player, signal) {
  /** @param {Json} row */
  function actions({video_id, episode = "", kind, from_ms, state}) {
    const subject = `${kind} ${episode}`
    /** @param {boolean} is_accepted */
    const decide = is_accepted => () =>
      ask("PUT", path`/api/v1/catalog/${video_id}/markers/${kind}`, {is_accepted}).then(panel.refresh)
    return h(".actions", button("View", subject, () => player.showFrame(video_id, from_ms), {key: `${from_ms}`}),
      ["proposed", "dismissed"].includes(state) && button("Accept", subject, decide(true)),
      ["proposed", "detected", "accepted"].includes(state) && button("Dismiss", subject, decide(false)))
  }

  /** @param {Json[]} videos */
  function draw(videos) {
    const rows = videos.flatMap(video => video.markers.map((/** @type {Json} */ marker) => ({...video, ...marker})))
    const hasEpisodes = videos.some(video => video.episode)
    const queued = videos.filter(video => video.is_queued).length
    const detect = () => ask("POST", path`/api/v1/catalog/${id}/marker-detection`).then(panel.refresh)
    return [
      table("Markers and proposals", [
        column("Part", row => `${row.episode ?? ""} ${capitalized(row.kind)}`),
        column("Time", row => `${time(row.from_ms)}–${time(row.to_ms)}`),
        column("State", row => badge(row.state)), column("Actions", actions),
      ], rows, "None so far."),
      videos.filter(video => video.problem).map(video => h("p.alert", `${video.episode}: ${video.problem}`)),
      hasEpisodes && [
        hint("Viewers get a proposal once you accept it. An editor’s marker replaces a detected one."),
        h(".actions", button("Detect intros and credits", "", detect),
          queued > 0 && `${counted(queued, "episode")} queued`),
      ],
    ]
  }

  const panel = livePanel("Intros and credits", path`/api/v1/catalog/${id}/markers`, 10,
    ({videos}) => draw(videos), signal)
  return panel
}

// @ts-check
// The markers that viewers get, wherever they come from, and the detector's proposals.
import {fill, h} from "../frame/dom.js"
import {ask} from "../staff/api.js"
import {column, hint, table} from "../staff/parts.js"
import {badge, button, capitalized, counted, livePanel, parameter, path, query} from "./parts.js"
import {Selection} from "./selection.js"

/** @typedef {import("../staff/api.js").Json} Json */

/** @param {number} milliseconds */
const time = milliseconds => new Date(milliseconds).toISOString().slice(11, 19).replace(/^00:/, "")

/** @param {Json} row */
const span = row => `${time(row.from_ms)}–${time(row.to_ms)}`

/** One for each marker, with its video's fields. @param {Json[]} videos @returns {Json[]} */
const markerRows = videos => videos.flatMap(video => video.markers.map((/** @type {Json} */ marker) =>
  ({...video, ...marker, key: `${video.video_id} ${marker.kind}`})))

/** @param {Json} row @param {Json} decision */
const send = ({video_id, kind}, decision) => ask("PUT", path`/api/v1/catalog/${video_id}/markers/${kind}`, decision)

/** For the Inbox. @param {AbortSignal} signal */
export function proposedMarkers(signal) {
  const selection = new Selection("key")
  let cursor = ""
  /** @param {string} next */
  function turnTo(next) {
    cursor = next
    refresh()
  }
  /** @param {Json} row */
  const review = row => h("a.link", {
    href: `/desk/title?${query({id: row.series_id, task: "video", adjust: row.key})}`,
    "aria-label": `Review ${row.kind} of ${row.series_title} ${row.episode}`,
  }, "Review")
  /** @param {Json} page */
  function draw({videos, next_cursor}) {
    const rows = markerRows(videos).sort((a, b) =>
      `${a.series_title} ${a.episode}`.localeCompare(`${b.series_title} ${b.episode}`, "en", {numeric: true}))
    /** @param {string} verb @param {string} done @param {boolean} is_accepted */
    const decide = (verb, done, is_accepted) =>
      button(verb, "markers", () => selection.apply(selection.rows, done, row => send(row, {is_accepted})))
    return [
      table("Proposed markers", [
        selection.column(rows), column("Series", row => h("bdi.clipped", row.series_title)),
        column("Part", row => `${row.episode} ${capitalized(row.kind)}`), column("Time", span), column("Video", review),
      ], rows, cursor || next_cursor ? "None on this page." : "No intro or credits wait for a decision."),
      h(".actions", rows.length > 0 && [selection.allButton("markers"), decide("Accept", "Accepted", true),
        decide("Dismiss", "Dismissed", false)], cursor && button("First", "markers", () => turnTo("")),
      next_cursor && button("More", "markers", () => turnTo(next_cursor), {key: next_cursor})),
    ]
  }
  const {element, refresh} =
    livePanel("Proposed markers", () => `/api/v1/marker-proposals?${query({cursor})}`, 30, draw, signal)
  selection.onChange = refresh
  element.append(selection.failures)
  return element
}

/**
 * Controls below the video that move a marker's ends to the frame that is shown.
 * @param {Json} row @param {import("./media.js").Video} player @param {() => void} onSave
 */
function adjust(row, player, onSave) {
  const ends = {from_ms: row.from_ms, to_ms: row.to_ms}
  const words = h("p", {role: "status"})
  const draw = () => fill(words, h("b", `${row.episode} ${capitalized(row.kind)}`), ` ${span(ends)}`)
  const close = () => fill(player.tools)
  /** @param {"from_ms" | "to_ms"} end @param {string} name */
  const controls = (end, name) => h(".actions",
    button(`Show the ${name}`, "", () => player.showFrame(row.video_id, ends[end])),
    button(`Set the ${name} here`, "", () => {
      if (player.id !== row.video_id) throw new Error(`The video shows another episode than ${row.episode}.`)
      ends[end] = player.preview.milliseconds
      draw()
    }))
  const save = () => send(row, {is_accepted: true, ...ends}).then(close).then(onSave)
  fill(player.tools, h(".stack.adjuster", draw(), hint("Move the video to a frame, and set the start or the end to it."),
    controls("from_ms", "start"), controls("to_ms", "end"),
    h(".actions", button("Save and accept", "", save, {isPrimary: true}), button("Cancel", "adjustment", close))))
  return player.showFrame(row.video_id, row.from_ms)
}

/** @param {string} id @param {import("./media.js").Video} player @param {AbortSignal} signal */
export function markerReview(id, player, signal) {
  /** The Inbox's link names a marker. */
  let linked = parameter("adjust")

  /** @param {Json} row */
  function actions(row) {
    const {video_id, episode = "", kind, from_ms, state} = row
    const subject = `${kind} ${episode}`
    /** @param {boolean} is_accepted */
    const decide = is_accepted => () => send(row, {is_accepted}).then(panel.refresh)
    return h(".actions", button("View", subject, () => player.showFrame(video_id, from_ms), {key: `${from_ms}`}),
      row.job_id && button("Adjust", subject, () => adjust(row, player, panel.refresh), {key: `${from_ms} ${row.to_ms}`}),
      ["proposed", "dismissed"].includes(state) && button("Accept", subject, decide(true)),
      ["proposed", "detected", "accepted"].includes(state) && button("Dismiss", subject, decide(false)))
  }

  /** @param {Json[]} videos */
  function draw(videos) {
    const rows = markerRows(videos)
    const named = rows.find(row => row.key === linked && row.job_id)
    linked = ""
    if (named) adjust(named, player, panel.refresh)
    const hasEpisodes = videos.some(video => video.episode)
    const queued = videos.filter(video => video.is_queued).length
    const detect = () => ask("POST", path`/api/v1/catalog/${id}/marker-detection`).then(panel.refresh)
    return [
      table("Markers and proposals", [
        column("Part", row => `${row.episode ?? ""} ${capitalized(row.kind)}`),
        column("Time", span),
        column("State", row => badge(row.state)), column("Actions", actions),
      ], rows, "None so far."),
      videos.filter(video => video.problem).map(video => h("p.alert", `${video.episode}: ${video.problem}`)),
      hasEpisodes && [
        hint("A proposed marker takes effect once you accept it. An editor’s marker replaces a detected one."),
        h(".actions", button("Detect intros and credits", "", detect),
          queued > 0 && `${counted(queued, "episode")} queued`),
      ],
    ]
  }

  const panel = livePanel("Intros and credits", path`/api/v1/catalog/${id}/markers`, 10,
    ({videos}) => draw(videos), signal)
  return panel
}

// @ts-check
// What waits for an editor: encodes, proposed markers, and licences that are about to end.
import {h} from "../frame/dom.js"
import {field} from "../frame/forms.js"
import {ask, may, Refusal} from "../staff/api.js"
import {bar, column, hint, table, textColumn} from "../staff/parts.js"
import {update} from "./draft.js"
import {windowScope} from "./licences.js"
import {proposedMarkers} from "./markers.js"
import {
  badge, button, capitalized, counted, fromLocalTime, jobLink, livePanel, moment, page, path, prompt, query, TIME_ZONE,
  titleBadge, titleLink,
} from "./parts.js"
import {Selection} from "./selection.js"

/** @typedef {import("../staff/api.js").Json} Json */

const ENDING_DAYS = 30
/** Those of a job's recipe that a request may set. */
const RECIPE_FIELDS = ["profile", "preset", "codecs", "target_vmaf", "floor_vmaf", "protection", "audio_map"]
const FINAL_STATES = ["published", "failed", "held", "cancelled"]

/** @param {AbortSignal} signal */
export const inboxScreen = signal =>
  page("Inbox", null, waitingJobs(signal), proposedMarkers(signal), endingLicences(signal), running(signal))

/** @param {Json} job */
const dismiss = job => ask("DELETE", path`/api/v1/encode-inbox/${job.job_id}`)

/** @param {Json} job */
async function retry(job) {
  const recipe = Object.fromEntries(RECIPE_FIELDS.map(name => [name, job.recipe[name]]))
  const {source_key, source_path, upload_id} = job
  const source = source_key || source_path ? {source_key, source_path} : {upload_id}
  const request = {...recipe, ...source, video_id: job.video_id, title: job.title}
  if (job.state !== "failed") throw new Refusal(409, "Only a failed encode can be retried.")
  await ask("POST", "/api/v1/encodes", request, {headers: {"Idempotency-Key": `retry-${job.job_id}`}}).catch(error => {
    throw error.status === 404 ? new Refusal(404, "No live node has its source. Upload it again.") : error
  })
  await dismiss(job)
}

/** @param {Json} job */
function problem(job) {
  /** @type {Json[]} */
  const findings = job.quality?.remarks ?? []
  return job.reason ?? findings.filter(finding => finding.verdict !== "pass").map(finding => finding.text).join("; ")
}

/** @param {AbortSignal} signal */
function waitingJobs(signal) {
  const selection = new Selection("job_id")
  let before = ""
  function publish() {
    const rows = selection.rows
    prompt(`Publish ${counted(rows.length, "held encode")}`, field("Why QC is overruled", "reason"), "Publish",
      values => selection.apply(rows, "Published", job =>
        ask("POST", path`/api/v1/encodes/${job.job_id}/overruling`, values)))
  }
  /** @param {string} start */
  function turnTo(start) {
    before = start
    refresh()
  }
  const actions = () => h(".actions", selection.allButton("encodes"), button("Publish anyway", "", publish),
    button("Retry", "", () => selection.apply(selection.rows, "Started again", retry)),
    button("Dismiss", "", () => selection.apply(selection.rows, "Dismissed", dismiss)))
  /** @param {Json} inbox */
  const draw = ({jobs, next_before}) => [
    table("Encodes that need you", [
      selection.column(jobs),
      textColumn("Title", job => [titleLink(job.video_id, job.title), hint(capitalized(problem(job)))]),
      column("State", job => [badge(job.state === "published" ? "needs review" : job.state),
        h("div", jobLink(job, "Report", `Report on ${job.video_id}`))]),
      column("Started", job => moment(job.created_at_ms)),
    ], jobs, before || next_before ? "None on this page." : "No encode is held, has failed or needs review."),
    jobs.length > 0 && actions(),
    (before || next_before) && h(".actions", before && button("Newest", "encodes", () => turnTo("")),
      next_before && button("Older", "encodes", () => turnTo(next_before), {key: next_before})),
  ]
  const {element, refresh} =
    livePanel("Encodes that need you", () => `/api/v1/encode-inbox?${query({before})}`, 10, draw, signal)
  selection.onChange = refresh
  element.append(selection.failures)
  return element
}

/** The new window comes first, so that there is no gap. @param {Json} title @param {number | undefined} end */
async function extend(title, end) {
  /** @type {Json[]} */
  const current = (await ask("GET", path`/api/v1/licences/${title.video_id}`)).windows
  for (const {window_id, ...terms} of title.ending_windows) {
    if (!current.some(window => window.window_id === window_id)) throw new Refusal(409, "Its window has been removed.")
    if (!(Number(end) > terms.ends_at_ms)) throw new Refusal(400, "The new end is not later than the old one.")
    await ask("POST", path`/api/v1/licences/${title.video_id}/windows`, {...terms, ends_at_ms: end},
      {headers: {"Idempotency-Key": `extend-${window_id}-${end}`}})
    await ask("DELETE", path`/api/v1/licences/${title.video_id}/windows/${window_id}`)
  }
}

/** @param {Json} title */
const withdraw = title => update(title.video_id, ({version}) => {
  if (!version) throw new Refusal(404, "The catalogue does not list it.")
  return {state: "withdrawn"}
})

/** @param {AbortSignal} signal */
function endingLicences(signal) {
  const selection = new Selection("video_id")
  function extendAll() {
    const rows = selection.rows
    prompt(`Extend the licences of ${counted(rows.length, "title")}`,
      field(`New end (${TIME_ZONE})`, "end", {type: "datetime-local"}), "Extend",
      values => selection.apply(rows, "Extended", title => extend(title, fromLocalTime(values.end))))
  }
  function withdrawAll() {
    const rows = selection.rows
    prompt(`Withdraw ${counted(rows.length, "title")}`, h("p", "Viewers will no longer find them, in any country."),
      "Withdraw", () => selection.apply(rows, "Withdrawn", withdraw), {isDanger: true})
  }
  /** @param {Json} list */
  const draw = ({titles, total}) => [
    table("Licences that end soon", [
      selection.column(titles),
      column("Title", title => titleLink(title.video_id, title.title)),
      column("State", titleBadge),
      column("Ends", title => moment(Math.min(...title.ending_windows.map((/** @type {Json} */ w) => w.ends_at_ms)))),
      textColumn("For", title => title.ending_windows.map(windowScope).join("; ")),
    ], titles, `No licence ends within ${ENDING_DAYS} days.`),
    total > titles.length && hint(`These are the first ${titles.length} of ${counted(total, "title")}.`),
    total > 0 && h(".actions", selection.allButton("titles"),
      may("licensing") && button("Extend", "licences", extendAll), button("Withdraw", "titles", withdrawAll)),
  ]
  const route = `/api/v1/catalog-entries?ending_within_days=${ENDING_DAYS}`
  const {element, refresh} = livePanel("Licences that end soon", route, 5, draw, signal)
  selection.onChange = refresh
  element.append(selection.failures)
  return element
}

/** @param {Json} job */
export const isOver = job => FINAL_STATES.includes(job.state)

/** @param {AbortSignal} signal */
const running = signal => livePanel("Encodes in progress", "/api/v1/encodes", 3, ({jobs}) => table("Running encodes", [
  column("Title", job => titleLink(job.video_id, job.title)),
  column("State", job => jobLink(job, job.state)),
  column("Progress", job => [bar(`Progress of ${job.video_id}`, job.progress_percent / 100),
    ` ${job.progress_percent}%`]),
], jobs.filter((/** @type {Json} */ job) => !isOver(job)), "None."), signal).element

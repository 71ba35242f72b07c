// @ts-check
// One encode job: its progress, its report so far, and its QC findings, each of which leads to its frame.
import {drawing, fill, h} from "../frame/dom.js"
import {field} from "../frame/forms.js"
import {clock} from "../frame/texts.js"
import {ask, unlessMissing} from "../staff/api.js"
import {number, seconds} from "../staff/format.js"
import {patch} from "../staff/live.js"
import {bar, column, hint, numberColumn, status, table, textColumn} from "../staff/parts.js"
import {isOver} from "./inbox.js"
import {badge, button, capitalized, counted, livePanel, moment, page, parameter, path, prompt, section, titleLink}
  from "./parts.js"
import {onThisNode, Preview} from "./preview.js"

/** @typedef {import("../staff/api.js").Json} Json */

const WORST_SHOTS = 5
/** With more, the lines between the shots would hide them. */
const MAX_OUTLINED_SHOTS = 100
/** @type {Record<string, [string, import("../staff/parts.js").Tone]>} */
const VERDICTS = {pass: ["Note", "plain"], look: ["Review", "warn"], hold: ["Holds it", "bad"]}

/** @param {AbortSignal} signal */
export function encodeScreen(signal) {
  const route = path`/api/v1/encodes/${parameter("job") || "none"}`
  const preview = new Preview(signal)
  const player = section("Preview", preview.element)
  const findings = h(".stack")
  const report = h(".stack")
  const alert = h("p.alert", {role: "status"})
  let readFor = ""
  let isReading = false
  player.hidden = true

  /** The report is read again only when the job has moved on. @param {Json} job */
  async function follow(job) {
    const progress = `${job.state} ${job.progress_percent}`
    if (progress === readFor || isReading) return
    isReading = true
    try {
      const found = isOver(job) ? await finalReport(job, route) : await ask("GET", `${route}/interim-report`)
      if (signal.aborted) return
      preview.show(found.encoding)
      player.hidden = !found.encoding
      const [list, ...rest] = drawReport(job, found, found.encoding && preview)
      patch(findings, h(".stack", list))
      patch(report, h(".stack", rest))
      fill(alert)
      readFor = progress
    } catch (error) {
      fill(alert, `The report cannot be read. ${/** @type {Error} */ (error).message}`)
    } finally {
      isReading = false
    }
  }

  const job = livePanel("Job", route, 2, value => {
    follow(value)
    return drawJob(value, route, () => job.refresh())
  }, signal)
  return page("Encode", null, h(".columns", h(".stack", job.element, findings), player), alert, report)
}

/** @param {Json} job @param {string} route @param {() => void} onChange */
function drawJob(job, route, onChange) {
  /** @param {Json} change */
  const steer = change => ask("PUT", `${route}/steering`, change).then(onChange)
  const cancel = () => prompt("Cancel this encode", h("p", "Its source is deleted."), "Cancel the encode",
    () => steer({state: "cancelled"}), {isDanger: true})
  const publish = () => prompt("Publish this encode", field("Why QC is overruled", "reason"), "Publish",
    values => ask("POST", `${route}/overruling`, values).then(onChange))
  const overruled = job.quality?.overruled
  const facts = [
    `Started ${moment(job.created_at_ms)}`,
    job.stage && capitalized(job.stage.replaceAll("_", " "))
      + (job.stage_tasks > 1 ? `: ${number(job.stage_tasks_done)} of ${number(job.stage_tasks)} tasks` : ""),
    !isOver(job) && job.frames && `${number(job.frames_done)} of ${number(job.frames)} frames`,
    job.seconds_left !== undefined && `about ${seconds(job.seconds_left)} left`,
  ]
  return [
    h(".actions", titleLink(job.video_id, job.title), badge(job.state)),
    !isOver(job) && h("p.whole", bar("Progress", job.progress_percent / 100)),
    hint(facts.filter(Boolean).join(" · ")),
    job.reason && h(job.state === "failed" ? "p.alert" : "p", capitalized(job.reason)),
    overruled && h("p", `${overruled.by.replace(/^staff:/, "")} overruled QC: `, h("bdi", overruled.reason)),
    h(".actions",
      !isOver(job) && [
        job.state === "paused" ? button("Resume", "", () => steer({state: "running"}))
          : button("Pause", "", () => steer({state: "paused"})),
        job.priority < 9 && button("Encode it first", "", () => steer({priority: 9})), button("Cancel", "", cancel),
      ],
      job.retryable && button("Continue the encode", "", () => ask("POST", `${route}/retry`).then(onChange)),
      job.state === "held" && button("Publish anyway", "", publish),
      ["held", "failed"].includes(job.state)
        && h("a.button.small", {href: path`/desk/upload?id=${job.video_id}`}, "Upload another source")),
  ]
}

/** In the form of an interim report. @param {Json} job @param {string} route @returns {Promise<Json>} */
async function finalReport(job, route) {
  const remarks = job.quality?.remarks ?? []
  if (job.recipe.dub || !["held", "published"].includes(job.state)) return {remarks, shots: []}
  const source = job.state === "held" ? `${route}/held` : path`/api/v1/videos/${job.video_id}/encoding`
  const encoding = await ask("GET", source).catch(unlessMissing)
  if (encoding?.job_id !== job.job_id || !encoding?.report) return {remarks, shots: [], isGone: true}
  const {shots, variants: [top], frame_rate} = await ask("GET", onThisNode(encoding.report.shots_url))
  /** @param {number} frame */
  const time = frame => Math.ceil(frame / frame_rate * 1000)
  return {
    remarks, encoding,
    shots: shots.map((/** @type {Json} */ shot, /** @type {number} */ index) => ({
      from_ms: time(shot.first_frame), to_ms: time(shot.first_frame + shot.frames),
      bitrate: top.shots[index].bitrate, vmaf: top.shots[index].vmaf?.mean,
    })),
  }
}

/** @param {Json} job @param {Json} report @param {Preview | undefined} preview */
function drawReport(job, {remarks, shots, encoding, isGone}, preview) {
  /** @param {number | undefined} milliseconds */
  function place(milliseconds) {
    if (milliseconds === undefined) return "Whole title"
    const time = clock(milliseconds / 1000)
    return preview ? button(`Show ${time}`, "", () => preview.showFrame(milliseconds), {key: `${milliseconds}`}) : time
  }
  /** @type {Json[]} */
  const scored = shots.filter((/** @type {Json} */ shot) => shot.vmaf !== undefined)
  return [
    section("QC findings", table("Findings", [
      column("Verdict", finding => status(...VERDICTS[finding.verdict])),
      column("Where", finding => place(finding.at_ms)), textColumn("Finding", finding => capitalized(finding.text)),
    ], remarks, isOver(job) ? "None." : "None so far.")),
    isGone && hint("This encode has been replaced or removed, so only its findings are left."),
    shots.length > 0 && h(".columns", section("Shots", shotChart(shots, isOver(job))),
      scored.length > 0 && section("Lowest quality", table("Shots with the lowest VMAF", [
        column("Shot", shot => place(shot.from_ms)), numberColumn("VMAF", shot => shot.vmaf.toFixed(1)),
        numberColumn("kbit/s", shot => number(shot.bitrate)),
      ], scored.sort((a, b) => a.vmaf - b.vmaf).slice(0, WORST_SHOTS), ""))),
    encoding && section("Renditions", h("p", capitalized(encoding.report.summary)), table("All renditions", [
      column("Rendition", variant => variant.resolution + (variant.in_place_of ? ` for ${variant.in_place_of}` : "")),
      column("Codec", variant => variant.codec), numberColumn("kbit/s", variant => number(variant.bitrate)),
      numberColumn("VMAF", variant => variant.vmaf?.mean.toFixed(1) ?? "–"),
    ], encoding.variants, ""),
    h("p", h("a", {href: onThisNode(encoding.report.page_url), target: "_blank"}, "The full report, shot by shot"))),
  ]
}

/** Each shot's bitrate over the title's time. @param {Json[]} shots @param {boolean} isFinal */
function shotChart(shots, isFinal) {
  const end = shots[shots.length - 1].to_ms
  const encoded = shots.filter(shot => shot.bitrate !== undefined)
  const top = encoded.reduce((most, shot) => Math.max(most, shot.bitrate), 1)
  /** @param {Json} shot */
  const box = shot =>
    `M${100 * shot.from_ms / end} 100V${100 - 100 * shot.bitrate / top}H${100 * shot.to_ms / end}V100z`
  const picture = drawing(100, {d: "M0 0h100M0 50h100M0 100h100", class: "grid-line"},
    {d: encoded.map(box).join(""), class: shots.length > MAX_OUTLINED_SHOTS ? "shots dense" : "shots"})
  picture.setAttribute("preserveAspectRatio", "none")
  const count = isFinal ? counted(shots.length, "shot") : `${encoded.length} of ${counted(shots.length, "shot")} so far`
  return [hint(`The top rendition’s kbit/s: ${count}.`),
    h(".chart", h(".scale", [top, top / 2, 0].map(value => h("span", number(value)))), picture,
      h(".times", h("span", "0:00"), h("span", clock(end / 1000))))]
}

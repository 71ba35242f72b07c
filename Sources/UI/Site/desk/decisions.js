// @ts-check
// An account's recent playback requests, and what came of its attempts to play.
import {h} from "../frame/dom.js"
import {microseconds, UNKNOWN} from "../staff/format.js"
import {column, numberColumn, status, table, textColumn} from "../staff/parts.js"
import {moment} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

/** @type {Record<string, [string, import("../staff/parts.js").Tone]>} */
const OUTCOMES = {
  started: ["Played", "good"], failed_to_start: ["Failed to start", "bad"], failed_later: ["Failed later", "bad"],
  left_before_start: ["Left before the start", "warn"], refused: ["Refused", "bad"], pending: ["Starting", "plain"],
  unmeasured: ["Allowed, not measured", "plain"],
}

/** A download, a retry and a request of over a week ago have no attempt. @param {Json} decision */
function result({attempt, refusal, why, retry_of}) {
  const [text, tone] = OUTCOMES[attempt?.outcome] ?? [retry_of ? "Retry of an attempt below" : "Allowed", "plain"]
  if (!refusal) return status(text, tone)
  const isRetried = attempt?.retries > 0 && attempt.outcome !== "refused"
  return isRetried ? status(`${text}, after: ${why}`, tone) : status(why, "bad")
}

/** @param {(string | undefined)[]} parts */
function texts(...parts) {
  const text = parts.filter(Boolean).join(" · ")
  return h("bdi.clipped", {title: text}, text || UNKNOWN)
}

/** @param {Json | undefined} attempt */
function stalls(attempt) {
  if (attempt?.startup_ms === undefined) return UNKNOWN
  return attempt.rebuffers ? `${attempt.rebuffers} (${microseconds(1000 * attempt.rebuffer_ms)})` : "0"
}

/** @param {Json} list */
export const decisionTable = ({decisions}) => table("Recent playback requests", [
  column("When", decision => moment(decision.at_ms)),
  column("Title", ({video_id, attempt}) => texts(attempt?.video_id || video_id)),
  column("Episode", ({attempt}) => texts(attempt?.episode_id)),
  textColumn("Result", result),
  column("Error", ({attempt}) => texts(attempt?.error)),
  column("Device", ({attempt}) => texts(attempt?.device, attempt?.browser, attempt?.system)),
  column("App version", ({attempt}) => texts(attempt?.app_version)),
  numberColumn("Start time", ({attempt}) => microseconds(1000 * attempt?.startup_ms)),
  numberColumn("Stalls", ({attempt}) => stalls(attempt)),
  numberColumn("Retries", ({attempt}) => attempt?.retries ?? UNKNOWN),
], decisions, "None in the last 90 days.")

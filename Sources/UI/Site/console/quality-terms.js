// @ts-check
// The metrics and dimensions of the report on attempts to play, and their values as text.
import {microseconds, number, share} from "../staff/format.js"

/** @typedef {import("../staff/api.js").Json} Json */
/**
 * @typedef {object} Measure A figure that can be charted.
 * @property {string} field
 * @property {string} name
 * @property {(value?: number) => string} format
 * @property {string} [metric] The metric of the report's changes that it shows.
 * @property {number} [limit] Its tile is red above this.
 */

export const DAY_MILLISECONDS = 86_400_000

/** @param {number} [count] */
export const milliseconds = count => microseconds(1000 * Number(count))

/** @type {Measure[]} */
export const MEASURES = [
  {field: "attempts", name: "Attempts", format: number},
  {
    field: "video_start_failure_share", name: "Video start failures", format: share,
    metric: "video_start_failures", limit: 0.02,
  },
  {
    field: "exit_before_video_start_share", name: "Exits before video start", format: share,
    metric: "exits_before_video_start", limit: 0.1,
  },
  {
    field: "video_playback_failure_share", name: "Video playback failures", format: share,
    metric: "video_playback_failures", limit: 0.02,
  },
  {
    field: "video_startup_time_p50_ms", name: "Video startup time", format: milliseconds,
    metric: "video_startup_time", limit: 2000,
  },
  {field: "video_startup_time_p95_ms", name: "Startup time, p95", format: milliseconds},
  {field: "rebuffered_share", name: "Plays with a stall", format: share, metric: "rebuffering", limit: 0.2},
  {field: "rebuffering_ratio", name: "Rebuffering ratio", format: share, limit: 0.01},
]

/** @type {Record<string, string>} */
export const DIMENSIONS = {
  video_id: "Title", episode_id: "Episode", device: "Device", browser: "Browser", system: "System",
  app_version: "App version", country: "Country", source: "Source", error: "Error",
}

/** @param {number} time */
export const day = time =>
  new Date(time).toLocaleDateString("en-GB", {weekday: "short", day: "numeric", month: "short", timeZone: "UTC"})

/** @param {number} time */
export const hour = time => `${day(time)} ${new Date(time).toISOString().slice(11, 16)}`

/** @param {Json} report */
export const isDaily = report => report.step_ms === DAY_MILLISECONDS

/** The name of one of its hours or days. @param {Json} report @param {number} time */
export const stepName = (report, time) => isDaily(report) ? day(time) : hour(time)

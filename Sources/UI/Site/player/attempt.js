// @ts-check
// One attempt to play. All manifest requests for a title in one visit to the player are retries of the first, until the
// title has been watched to its end.
import {takeOrigin} from "../frame/origins.js"

/** A retry that follows this soon was not the viewer's. */
const AUTOMATIC_RETRY_MILLISECONDS = 250
const MAX_UNANSWERED_MILLISECONDS = 86_400_000

export class Attempt {
  /** @type {Attempt | undefined} */
  static #latest
  /** The server's, from its first response. @type {string | undefined} */
  id
  /** The code of the failure that was reported last, until a frame is shown again. @type {string | undefined} */
  error
  isFinished = false
  #interrupted = {began: 0, at: -Infinity}
  /** @type {number | undefined} */
  #firstRequestAt

  /** @param {unknown} visit @param {string} videoID @param {string} [episodeID] */
  static of(visit, videoID, episodeID) {
    const last = Attempt.#latest
    if (last && last.visit === visit && last.videoID === videoID && last.episodeID === episodeID && !last.isFinished) {
      return last
    }
    return Attempt.#latest = new Attempt(visit, videoID, episodeID)
  }

  /** @param {unknown} visit @param {string} videoID @param {string} [episodeID] */
  constructor(visit, videoID, episodeID) {
    this.visit = visit
    this.videoID = videoID
    this.episodeID = episodeID
    this.origin = takeOrigin(videoID)
  }

  /** The fields of a manifest request that is about to be sent. */
  nextRequest() {
    const waited = performance.now() - (this.#firstRequestAt ?? NaN)
    const unanswered_ms = !this.id && waited <= MAX_UNANSWERED_MILLISECONDS ? Math.round(waited) : undefined
    this.#firstRequestAt ??= performance.now()
    return {reports_events: true, attempt_id: this.id, unanswered_ms, origin: this.origin}
  }

  /** @param {{attempt_id?: string, episode?: {episode_id: string}}} response A manifest or a problem. */
  learn({attempt_id, episode}) {
    this.id = attempt_id ?? this.id
    this.episodeID = episode?.episode_id ?? this.episodeID
  }

  /** A playback that began at this time has ended before its first frame. @param {number} began */
  interrupt(began) {
    this.#interrupted = {began, at: performance.now()}
  }

  /** When the viewer asked for a playback that began at this time. @param {number} began */
  requestedAt(began) {
    return began - this.#interrupted.at < AUTOMATIC_RETRY_MILLISECONDS ? this.#interrupted.began : began
  }
}

// @ts-check
// The time played of a download, which the licensors' reports need. It waits in the outbox as a running total.
import {uuid} from "../frame/uuid.js"
import {enqueue} from "./outbox.js"

export class OfflineViewing {
  #id = uuid()
  #seconds = 0
  #isCompleted = false
  #startedAt = 0

  /** @param {HTMLVideoElement} video @param {AbortSignal} signal */
  follow(video, signal) {
    let before = video.currentTime
    video.addEventListener("seeking", () => before = video.currentTime, {signal})
    video.addEventListener("timeupdate", () => {
      if (!video.seeking && video.played.length) this.#seconds += Math.max(0, video.currentTime - before)
      before = video.currentTime
    }, {signal})
  }

  /**
   * @param {{profile_id: string, video_id: string, episode_id?: string, completed: boolean, reported_at_ms: number}} at
   */
  save({profile_id, video_id, episode_id, completed, reported_at_ms}) {
    const played_ms = Math.round(this.#seconds * 1000)
    if (!played_ms) return
    this.#startedAt ||= reported_at_ms - played_ms
    this.#isCompleted ||= completed
    const body = {
      profile_id, video_id: episode_id ?? video_id, viewing_id: this.#id, started_at_ms: this.#startedAt, played_ms,
      completed: this.#isCompleted,
    }
    enqueue(`viewing ${this.#id}`, {method: "PUT", path: "/playback/offline-viewing", body})
  }
}

// @ts-check
// The playback of a download. It has the interface of `Playback`, and needs neither a network nor a stream slot.
import {every, pause} from "../frame/dom.js"
import {Problem} from "../frame/net.js"
import {profileID, session} from "../frame/session.js"
import {isWatched} from "../player/playback.js"
import {watchProgress} from "../player/watchdog.js"
import {checkExpiry, isExpired, positionName, renew} from "./licences.js"
import {enqueue, flush} from "./outbox.js"
import {ownDownloads} from "./queue.js"
import {pieceName, readPiece, update, usesDownloads} from "./storage.js"
import {OfflineViewing} from "./viewing.js"

/** @typedef {import("./storage.js").Download} Download */
/** @typedef {import("../player/watchdog.js").Engine & {fail: (problem: Problem) => void}} Engine */

const SAVE_MILLISECONDS = 10_000
/** How long a start waits for the server's position and verdict. */
const PATIENCE_MILLISECONDS = 1500

/** @param {string | undefined} key */
export const finishedDownload = async key =>
  (await ownDownloads()).find(one => one.key === key && ["ready", "expired"].includes(one.state))

/** Answers the engine's requests from storage, in place of a `Link`. */
class StoredLink {
  /** @type {string[]} */
  origins = []

  /** @param {Download} download @param {object} tracks */
  constructor(download, tracks) {
    this.download = download
    this.storedTracks = tracks
  }

  /** @param {string} url @param {{range?: number[], body?: unknown}} options Only a licence request has a body. */
  async bytes(url, {range, body}) {
    const bytes = body ? this.download.licence : await readPiece(this.download.key, pieceName(url, range))
    if (!bytes) throw new Problem("no-download")
    return bytes
  }
}

export class StoredPlayback {
  #profile = profileID()
  #savedSeconds = -1
  #viewing = new OfflineViewing()

  /** @param {string} key */
  static async begin(key) {
    const known = await finishedDownload(key)
    if (known?.state === "ready" && session.token && navigator.onLine) {
      const renewed = flush().then(() => renew(known, profileID())).catch(() => {})
      await Promise.race([renewed, pause(PATIENCE_MILLISECONDS)])
    }
    const download = await finishedDownload(key)
    if (!download) throw new Problem("no-download")
    if (!await checkExpiry(download)) throw new Problem("download-expired")
    const next = await finishedDownload(download.manifest.next_episode?.episode_id)
    return new StoredPlayback(download, await readPiece(key, "tracks"), Boolean(next))
  }

  /** @param {Download} download @param {object} tracks @param {boolean} hasNext */
  constructor(download, tracks, hasNext) {
    this.download = download
    this.link = new StoredLink(download, tracks)
    this.manifest = {
      ...download.manifest, trick_play: {}, next_episode: hasNext ? download.manifest.next_episode : undefined,
      bookmarks: {resume_position_ms: download.positions[this.#profile]},
    }
  }

  /** @param {Engine} engine */
  follow(engine) {
    const {video, signal, fail} = engine
    watchProgress(engine, fail)
    this.#viewing.follow(video, signal)
    const save = () => this.#save(video)
    const send = () => {
      save()
      if (session.token) flush()
    }
    every(SAVE_MILLISECONDS, signal, () => isExpired(this.download) ? fail(new Problem("download-expired")) : save())
    document.addEventListener("visibilitychange", save, {signal})
    video.addEventListener("pause", send, {signal})
    signal.addEventListener("abort", send)
  }

  /** Quality events describe streaming, so a download has none. */
  note() {}

  /** There is no stream slot to free. */
  end() {}

  /**
   * A position keeps its time, so that it cannot undo what was watched elsewhere later.
   * @param {HTMLVideoElement} video
   */
  #save({played, currentTime}) {
    if (!played.length || currentTime === this.#savedSeconds || !usesDownloads()) return
    this.#savedSeconds = currentTime
    const {key, seconds, skew, manifest} = this.download
    const body = {
      profile_id: this.#profile, video_id: manifest.video_id, episode_id: manifest.episode?.episode_id,
      position_ms: Math.floor(Math.min(currentTime, seconds) * 1000),
      completed: isWatched(manifest, currentTime, seconds), reported_at_ms: Date.now() + skew,
    }
    enqueue(positionName(this.#profile, key), {method: "PUT", path: "/playback/position", body})
    this.#viewing.save(body)
    const resume = body.completed ? 0 : body.position_ms
    update(key, ({positions}) => ({positions: {...positions, [this.#profile]: resume}})).catch(() => {})
  }
}

// One playback, as the service knows it: its stream slot, its heartbeats and its position.
import {ask, tellFor} from "../frame/api.js"
import {every, keptInTab, pause} from "../frame/dom.js"
import {Problem} from "../frame/net.js"
import {currentVisit} from "../frame/router.js"
import {hasOldToken, isCurrentViewer, profileID} from "../frame/session.js"
import {enqueue, flush, hasQueued, isQueued, unqueue} from "../offline/outbox.js"
import {Attempt} from "./attempt.js"
import {requestWithSchemes} from "./encryption-schemes.js"
import {PlaybackEvents, isEventBatch} from "./events.js"
import {keySystems} from "./keys.js"
import {Link} from "./link.js"
import {startWish} from "./start.js"
import {watchProgress} from "./watchdog.js"

const HEARTBEAT_SECONDS = 20, BEATS_PER_EVENTS = 3
const REFUSALS = [402, 403, 409]
/** How long a start waits for queued positions to be sent, since they decide where it resumes. */
const FLUSH_MILLISECONDS = 1500
/** The video may end this much before the length that its MPD states. */
const END_SLACK_SECONDS = 0.1

/** The server's rule. Where a manifest has none, only the very end counts. */
export const isWatched = ({ending}, position, seconds) =>
  position >= Math.min((ending?.watched_from_ms ?? Infinity) / 1000, seconds - END_SLACK_SECONDS)

/** How far the node's clock is ahead, in milliseconds. A fresh manifest's ID is a UUID of version 1, which tells the time. */
export function clockSkew({playback_session_id}) {
  const [low, middle, high] = playback_session_id.split("-")
  return Number(BigInt(`0x${high.slice(1)}${middle}${low}`) / 10_000n) - 12_219_292_800_000 - Date.now()
}

export class Playback {
  #events
  /** The kind of problem with which a heartbeat was refused. */
  #refusal
  #lease
  #beats = 0
  /** How far the node's clock is ahead of this device's, milliseconds. */
  #skew = 0
  /** Where it was last, and since when: a pause of hours must not undo what was watched elsewhere meanwhile. */
  #place
  #lastReported
  #profile = profileID()

  static #latest

  /** One after the other: a device has one stream, and a request that came late would take the newer one's. */
  static begin(video_id, episode_id, isRemote) {
    const attempt = Attempt.of(currentVisit(), video_id, episode_id)
    const begin = () => Playback.#begin({video_id, episode_id, keep_alive: isRemote ? "media" : undefined}, attempt)
    return Playback.#latest = Promise.resolve(Playback.#latest).then(begin, begin)
  }

  static async #begin(wish, attempt, systems) {
    if (hasQueued(name => !isEventBatch(name))) await Promise.race([flush(), pause(FLUSH_MILLISECONDS)])
    try {
      const amend = problem => {
        if (problem) attempt.learn(problem)
        return attempt.nextRequest()
      }
      const request = drm =>
        tellFor("POST", "/playback/manifest", {...wish, ...startWish(), device: {type: "web", ...drm}}, {amend})
      const manifest = await requestWithSchemes(systems ?? ["clearkey"], request)
      attempt.learn(manifest)
      return new Playback(manifest, attempt)
    } catch (problem) {
      attempt.learn(problem)
      if (problem.kind === "drm" && !systems) return Playback.#begin(wish, attempt, await keySystems())
      const resumed = problem.status >= 500 && !wish.keep_alive && await Playback.#resume(wish, attempt)
      if (resumed) return resumed
      throw problem
    }
  }

  /** No stream starts or ends during an outage, so this tab's last one may still be renewed. */
  static #resume({video_id, episode_id}, attempt) {
    const last = keptInTab.get("stream")
    if (last?.profile !== profileID() || last.manifest.video_id !== video_id) return null
    if (episode_id && episode_id !== last.manifest.episode?.episode_id) return null
    attempt.learn(last.manifest)
    const playback = new Playback(last.manifest, attempt)
    playback.#skew = last.skew
    playback.#events.totals = {sequence: last.sequence, watchedSeconds: last.watchedSeconds ?? 0}
    playback.#lease = last.lease
    return playback.#renew().then(() => playback, () => null)
  }

  #remember(position) {
    if (position?.completed || this.manifest.stream_limits || !isCurrentViewer()) return keptInTab.remove("stream")
    const manifest = {...this.manifest, ...position && {bookmarks: {resume_position_ms: position.position_ms}}}
    const state = {profile: this.#profile, skew: this.#skew, lease: this.#lease, ...this.#events.totals}
    keptInTab.set("stream", {manifest, ...state})
  }

  constructor(manifest, attempt) {
    this.manifest = manifest
    this.stream = `/streams/${manifest.playback_session_id}`
    this.link = new Link(manifest, () => this.#renew())
    this.#skew = clockSkew(manifest)
    this.#events = new PlaybackEvents(this, attempt)
  }

  /** By the node's clock. */
  get now() { return Date.now() + this.#skew }

  /** `more` is the position and events, if there are any. */
  async #renew(more) {
    try {
      const body = {...this.#names, lease: this.#lease, ...more}
      const answer = await tellFor("PUT", "/playback/heartbeat", body, {takesOldToken: true})
      this.#lease = answer.lease
      if (!this.manifest.stream_limits) this.link.pass = answer.media_pass
      if (answer.is_plan_larger) throw new Problem("plan-changed", {status: 409})
      return answer
    } catch (problem) {
      if (REFUSALS.includes(problem.status)) this.#refusal = problem.kind
      throw problem
    }
  }

  async #beat(engine) {
    const isDue = ++this.#beats % BEATS_PER_EVENTS === 0 || this.#events.isUrgent
    const batch = isDue ? this.#events.take() : null
    const position = engine.video.paused ? null : this.#position(engine)
    const renewal = this.#renew({...position, ...batch})
    if (position) this.#queueUnlessSaved(position, renewal)
    try {
      const {events_problem} = await renewal
      if (events_problem?.status >= 429) this.#events.putBack(batch)
    } catch (problem) {
      if (problem.isPassing) this.#events.putBack(batch)
      // What does not get through is no reason to stop a film; that the stream is ended is one.
      if (REFUSALS.includes(problem.status)) engine.fail(problem)
    }
  }

  end() {
    this.#events.stop()
    ask("DELETE", this.stream).then(() => keptInTab.remove("stream"), () => {})
  }

  /** Until the signal ends it, which is before the element is emptied. `began` is when the viewer asked, by `performance.now()`. */
  follow(engine, began) {
    const {video, signal} = engine, on = (type, act) => video.addEventListener(type, act, {signal})
    every(HEARTBEAT_SECONDS * 1000, signal, () => this.#beat(engine))
    this.link.steering.follow(signal, () => engine.isBufferFull)
    on("pause", () => this.#report(engine))
    on("seeked", () => video.paused && this.#report(engine))
    this.#events.follow(engine, began)
    watchProgress(engine, problem => {
      this.#events.fail(problem.code)
      engine.fail(problem)
    })
    signal.addEventListener("abort", () => {
      const position = this.#position(engine)
      const batch = this.#events.stop()
      // A closing page cannot wait for a new token, which the other requests need.
      if (hasOldToken() && this.#lease) this.#renew({...position, ...batch, is_last: true}).catch(() => {})
      this.#report(engine)
      this.#remember(position)
    })
  }

  /** The screen tells of the error that ends this playback. A refusal is no failure. */
  note(kind, {error}) {
    if (kind === "error" && error !== this.#refusal) this.#events.fail(error)
  }

  get #names() { return {video_id: this.manifest.video_id, playback_session_id: this.manifest.playback_session_id} }

  #position({video, seconds}) {
    if (!video.played.length) return null
    if (this.#place?.seconds !== video.currentTime) this.#place = {seconds: video.currentTime, since: this.now}
    return {
      episode_id: this.manifest.episode?.episode_id, position_ms: Math.floor(Math.min(video.currentTime, seconds) * 1000),
      completed: isWatched(this.manifest, video.currentTime, seconds), reported_at_ms: this.#place.since,
    }
  }

  #report(engine) {
    const position = this.#position(engine)
    if (position) this.#queueUnlessSaved(position, tellFor("PUT", "/playback/position", {...this.#names, ...position}))
  }

  /** A queued position keeps its time, so it cannot undo what is watched later. */
  async #queueUnlessSaved(position, request) {
    const name = `position ${this.stream}`
    const body = this.#lastReported = {profile_id: this.#profile, ...this.#names, ...position}
    const queue = () => {
      if (isCurrentViewer()) enqueue(name, {method: "PUT", path: "/playback/position", body: this.#lastReported})
    }
    // The last report has failed, and the page may close before this one does.
    if (isQueued(name)) queue()
    if (await request.then(answer => answer.position_problem?.status >= 429, problem => problem.isPassing)) queue()
    else if (body === this.#lastReported && isQueued(name)) unqueue(name)
  }
}

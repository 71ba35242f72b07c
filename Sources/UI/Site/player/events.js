// @ts-check
// Reports one playback's first frame, stalls, bitrates and time played, and the stop or error that ends it.
import {ask} from "../frame/api.js"
import {isCurrentViewer, profileID} from "../frame/session.js"
import {enqueue, unqueue} from "../offline/outbox.js"

/** @typedef {{sequence: number, kind: string, at_ms: number}} PlaybackEvent */
/** @typedef {{events: PlaybackEvent[]}} Batch */
/** @typedef {{video: HTMLVideoElement, signal: AbortSignal, shown?: {kbps: number}}} Engine */

const MAX_EVENTS = 100
const MAX_DURATION_MILLISECONDS = 3_600_000
const MAX_WATCHED_MILLISECONDS = 86_400_000
const HAVE_CURRENT_DATA = 2
const OUTBOX_PREFIX = "events "

/** @param {string} name Of a request in the outbox. */
export const isEventBatch = name => name.startsWith(OUTBOX_PREFIX)

/** @param {number} time */
const since = time => ({duration_ms: Math.min(Math.round(performance.now() - time), MAX_DURATION_MILLISECONDS)})

export class PlaybackEvents {
  /** What a playback needs in order to go on after a reload. */
  totals = {sequence: 0, watchedSeconds: 0}
  /** @type {PlaybackEvent[]} */
  #waiting = []
  /** Since the last batch. */
  #played = {seconds: 0, kilobits: 0}
  /** @type {number | undefined} */
  #stalledAt
  /** Set while the viewer waits for the first frame. @type {number | undefined} */
  #requestedAt
  #hasStarted = false
  #isOver = false
  #profile = profileID()

  /**
   * @param {{manifest: any, link: any, now: number}} playback
   * @param {import("./attempt.js").Attempt} attempt
   */
  constructor(playback, attempt) {
    this.playback = playback
    this.attempt = attempt
  }

  /** The server takes a start that it does not hear of for a failure. */
  get isUrgent() {
    return this.#waiting.some(event => event.kind === "start")
  }

  /** @param {Engine} engine @param {number} began By `performance.now()`. */
  follow(engine, began) {
    const {video, signal} = engine
    /** @param {string} type @param {() => unknown} act */
    const on = (type, act) => video.addEventListener(type, act, {signal})
    this.#requestedAt = this.attempt.requestedAt(began)
    // An element that has played already still has a frame of its last source.
    if (video.readyState >= HAVE_CURRENT_DATA && !video.played.length) this.#start()
    for (const type of ["loadeddata", "playing"]) on(type, () => this.#start())
    document.addEventListener("visibilitychange", () => this.#noteVisibility(), {signal})
    on("waiting", () => {
      if (video.played.length && !video.seeking) this.#stalledAt ??= performance.now()
    })
    for (const type of ["playing", "pause"]) on(type, () => this.#endStall())
    for (const type of ["playing", "ended"]) on(type, () => this.attempt.isFinished = type === "ended")
    this.#countPlayed(engine, on)
  }

  #noteVisibility() {
    // A phone may end a hidden page without telling it.
    if (document.hidden && this.isUrgent) this.#send()
    // A browser may load nothing for a tab in the background, where nobody waits either.
    if (!document.hidden && this.#requestedAt !== undefined) this.#requestedAt = performance.now()
  }

  #start() {
    if (this.#requestedAt === undefined) return
    this.#add("start", since(this.#requestedAt))
    this.#requestedAt = undefined
    this.#hasStarted = true
    this.attempt.error = undefined
  }

  #endStall() {
    if (this.#stalledAt !== undefined) this.#add("rebuffer", since(this.#stalledAt))
    this.#stalledAt = undefined
  }

  /** @param {Engine} engine @param {(type: string, act: () => unknown) => void} on */
  #countPlayed(engine, on) {
    const {video} = engine
    /** @type {Engine["shown"]} */
    let shown
    /** @type {number | undefined} */
    let before
    on("seeking", () => before = undefined)
    on("timeupdate", () => {
      const seconds = Math.max(0, video.currentTime - (before ?? video.currentTime))
      const rendition = engine.shown
      before = video.currentTime
      if (!rendition) return
      if (shown && rendition !== shown) this.#add("switch", {bitrate: Math.round(rendition.kbps)})
      shown = rendition
      this.totals.watchedSeconds += seconds
      this.#played.seconds += seconds
      this.#played.kilobits += seconds * rendition.kbps
    })
  }

  /** The viewer has left. Returns the batch that was sent, if the playback had not ended already. */
  stop() {
    return this.#end(() => this.#add("stop"), {mustArrive: !this.#hasStarted})
  }

  /** A retry that fails in the same way, without a frame in between, is the same failure. @param {string} error */
  fail(error) {
    this.#end(() => {
      if (error !== this.attempt.error) this.#add("error", {error})
      this.attempt.error = error
    }, {mustArrive: true})
  }

  /** @param {() => void} addLast @param {{mustArrive: boolean}} options */
  #end(addLast, {mustArrive}) {
    if (this.#isOver) return null
    this.#isOver = true
    if (this.#requestedAt !== undefined) this.attempt.interrupt(this.#requestedAt)
    this.#endStall()
    addLast()
    return this.#send(mustArrive)
  }

  /** @param {string} kind @param {object} [more] */
  #add(kind, more) {
    this.#keep([...this.#waiting, {sequence: this.totals.sequence++, kind, at_ms: this.playback.now, ...more}])
  }

  /** Drops the oldest, apart from the start. @param {PlaybackEvent[]} events */
  #keep(events) {
    this.#waiting = events.filter((event, index) => event.kind === "start" || events.length - index < MAX_EVENTS)
  }

  /** The events so far, as the fields of a request. Null if there are none. */
  take() {
    const {seconds, kilobits} = this.#played
    this.#played = {seconds: 0, kilobits: 0}
    if (seconds) {
      this.#add("heartbeat", {duration_ms: Math.round(seconds * 1000), bitrate: Math.round(kilobits / seconds)})
    }
    if (!this.#waiting.length) return null
    const {edges, origins} = this.playback.link
    const watched = Math.min(Math.round(this.totals.watchedSeconds * 1000), MAX_WATCHED_MILLISECONDS)
    return {
      device_type: "web", attempt_id: this.attempt.id, watched_ms: this.#isOver ? watched : undefined,
      edge: edges.find((/** @type {{origin: string}} */ edge) => edge.origin === origins[0])?.id,
      events: this.#waiting.splice(0),
    }
  }

  /** A heartbeat has not delivered these. @param {Batch | null} batch */
  putBack(batch) {
    if (!batch) return
    this.#keep([...batch.events, ...this.#waiting])
    if (this.#isOver) this.#send()
  }

  /** With `mustArrive` the batch is queued first, since the page may close before the request fails. */
  #send(mustArrive = false) {
    const batch = this.take()
    if (!batch) return null
    const {video_id, episode, playback_session_id} = this.playback.manifest
    const body = {profile_id: this.#profile, video_id: episode?.episode_id ?? video_id, playback_session_id, ...batch}
    const request = {method: "POST", path: "/playback/events", body}
    const name = `${OUTBOX_PREFIX}${playback_session_id} ${batch.events[0].sequence}`
    const queue = () => isCurrentViewer() && enqueue(name, request)
    if (mustArrive) queue()
    ask(request.method, request.path, body).then(() => false, problem => problem.isPassing).then(isLost => {
      if (isLost) queue()
      else if (mustArrive) unqueue(name)
    })
    return batch
  }
}

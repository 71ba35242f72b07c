// @ts-check
// Ends each wait without progress. It jumps gaps in the buffer, then seeks, then loads the media again, and then fails.
import {pause} from "../frame/dom.js"
import {Problem} from "../frame/net.js"
import {isCasting} from "./casting.js"
import {FrameCounter} from "./frame-counter.js"
import {Transfers} from "./transfers.js"

/**
 * @typedef {object} Engine
 * @property {HTMLVideoElement} video
 * @property {AbortSignal} signal
 * @property {any} [link]
 * @property {{restart: (seconds?: number) => void}[]} [feeds]
 * @property {boolean} [isNative]
 * @property {() => void} [reload] The native engine's.
 */

/** Time is counted in ticks, so a device that sleeps or is overloaded uses up none. */
const TICK_SECONDS = 0.2
/** The seconds without progress before each step. */
const PATIENCE = {jump: 1, nudge: 3, reload: 8, fail: 20}
/** A native player tells little of its downloads, so it gets this many times as long for them. */
const NATIVE_PATIENCE_FACTOR = 3
const NATIVE_PROGRESS_MILLISECONDS = 2000
/** Browsers cross shorter gaps by themselves. */
const MIN_GAP_SECONDS = 0.08
/** Such a gap is jumped at once. A larger one may be a segment that is still on its way. */
const SMALL_GAP_SECONDS = 0.5
const MAX_GAP_SECONDS = 5
const NUDGE_SECONDS = 0.1
/** With this much in the buffer, no browser waits for more. */
const ENOUGH_SECONDS = 4
/** After playing for so long, the next wait starts with the first step again. */
const RECOVERED_SECONDS = 3
const HAVE_METADATA = 1
const HAVE_CURRENT_DATA = 2

/**
 * Until the engine's signal ends it.
 * @param {Engine} engine
 * @param {(problem: Problem & {code: string}) => unknown} fail The problem's `code` says what was waited for.
 */
export async function watchProgress(engine, fail) {
  const watchdog = new Watchdog(engine)
  for (;;) {
    await pause(TICK_SECONDS * 1000, engine.signal)
    if (engine.signal.aborted) return
    const code = watchdog.tick()
    // Another codec may cure a frozen decoder.
    if (code) return void fail(Object.assign(new Problem(code === "decoder-frozen" ? "decode" : "stalled"), {code}))
  }
}

class Watchdog {
  #position = 0
  #hasSeeked = false
  #isOwnSeek = false
  #waitsForSeek = false
  #waitsForKey = false
  #nativeProgressAt = -Infinity
  #playedSeconds = 0
  /** Of the current wait. */
  #waitingTicks = 0
  #idleSeconds = 0
  #mostAhead = 0
  /** @type {Set<"nudge" | "reload">} */
  #tried = new Set()

  /** @param {Engine} engine */
  constructor(engine) {
    const {video, signal} = engine
    this.engine = engine
    this.video = video
    this.transfers = new Transfers(engine.link)
    this.frames = new FrameCounter(video)
    video.addEventListener("seeking", () => {
      this.#hasSeeked = true
      if (!this.#isOwnSeek) {
        this.#waitsForSeek = true
        this.#startOver()
      }
      this.#isOwnSeek = false
    }, {signal})
    video.addEventListener("waitingforkey", () => {
      this.#waitsForKey = true
      // The frames that are decoded already still play.
      this.#playedSeconds = 0
    }, {signal})
    video.addEventListener("canplay", () => this.#waitsForKey = false, {signal})
    if (engine.isNative) video.addEventListener("progress", () => this.#nativeProgressAt = performance.now(), {signal})
  }

  /** Returns an error code when it gives up. */
  tick() {
    const {video} = this
    const isSeek = this.#hasSeeked || video.seeking || video.readyState < HAVE_CURRENT_DATA
    const advance = isSeek ? 0 : Math.max(0, video.currentTime - this.#position)
    this.#position = video.currentTime
    this.#hasSeeked = false
    if (advance && (this.engine.isNative || !this.frames.isFrozenAfter(advance))) this.#noteProgress(advance)
    else if (this.#isViewerWaiting) return this.#wait()
    else this.#endWait()
  }

  get #isViewerWaiting() {
    const {video} = this
    if (video.ended || !video.playbackRate || isCasting(video)) return false
    if (!video.paused) return true
    // Until a tap allows autoplay, a phone may load nothing of a source, or only its metadata.
    if (this.engine.isNative) return !video.src
    return video.readyState < HAVE_METADATA || (video.seeking && video.played.length > 0)
  }

  /** @param {number} seconds */
  #noteProgress(seconds) {
    this.#endWait()
    this.#waitsForSeek = false
    this.#playedSeconds += seconds
    if (this.#playedSeconds < RECOVERED_SECONDS) return
    this.#waitsForKey = false
    this.#startOver()
  }

  #endWait() {
    this.#waitingTicks = 0
    this.#idleSeconds = 0
    this.#mostAhead = 0
  }

  #startOver() {
    this.#endWait()
    this.#tried.clear()
    this.transfers.forgetRepeats()
  }

  #wait() {
    const {ahead, gap, rest} = surroundings(this.video)
    const isStarved = ahead < ENOUGH_SECONDS && !(ahead > 0 && ahead > rest - SMALL_GAP_SECONDS)
    this.#playedSeconds = 0
    this.#countIdle(ahead, isStarved)
    // A browser may load and decode nothing for a hidden page, but its audio should cross gaps.
    if (document.hidden) this.#idleSeconds = Math.min(this.#idleSeconds, PATIENCE.jump)
    if (this.#idleSeconds >= PATIENCE.fail) return this.#cause(isStarved)
    const mayJump = this.#idleSeconds >= PATIENCE.jump
    const isStuck = this.#waitingTicks++ > 0
    if ((isStuck && gap <= SMALL_GAP_SECONDS) || (mayJump && gap <= MAX_GAP_SECONDS)) this.#seek(gap + 0.01)
    else if (mayJump && rest > 0 && rest <= SMALL_GAP_SECONDS && this.video.played.length) this.#seek(rest)
    else if (this.#isDue("nudge")) this.#nudge(isStarved)
    else if (this.#isDue("reload")) this.#reload()
  }

  /** @param {number} ahead @param {boolean} isStarved */
  #countIdle(ahead, isStarved) {
    const {isNative} = this.engine
    if (isStarved && ahead > this.#mostAhead + SMALL_GAP_SECONDS) {
      this.#mostAhead = ahead
      this.#idleSeconds = 0
    }
    const isFetching = isNative
      ? performance.now() - this.#nativeProgressAt < NATIVE_PROGRESS_MILLISECONDS
      : this.transfers.isFetchingMedia
    if (this.transfers.isFetchingLicence || (isStarved && isFetching)) return
    this.#idleSeconds += TICK_SECONDS / (isNative && isStarved ? NATIVE_PATIENCE_FACTOR : 1)
  }

  /** @param {"nudge" | "reload"} step */
  #isDue(step) {
    if (this.#idleSeconds < PATIENCE[step] || this.#tried.has(step)) return false
    this.#tried.add(step)
    return true
  }

  /**
   * A seek resets the decoder. Without media it would only cancel a native player's download.
   * @param {boolean} isStarved
   */
  #nudge(isStarved) {
    if (!isStarved || !this.engine.isNative) this.#seek(NUDGE_SECONDS)
  }

  #reload() {
    for (const feed of this.engine.feeds ?? []) feed.restart(0)
    if (!this.engine.isNative) return this.#seek(NUDGE_SECONDS)
    // It seeks back to where it was.
    this.#isOwnSeek = true
    this.engine.reload?.()
  }

  /** @param {number} seconds */
  #seek(seconds) {
    const {video} = this
    if (video.readyState < HAVE_METADATA) return
    this.#isOwnSeek = true
    this.#waitingTicks = 0
    video.currentTime = Math.min(video.currentTime + seconds, video.duration)
  }

  /** @param {boolean} isStarved */
  #cause(isStarved) {
    if (!isStarved) return this.#waitsForKey ? "key-timeout" : "decoder-frozen"
    if (!this.video.played.length) return "start-timeout"
    return this.#waitsForSeek ? "seek-timeout" : "buffer-timeout"
  }
}

/**
 * In seconds from the current position: how far the buffer reaches, where its next range starts, and the title's end.
 * @param {HTMLVideoElement} video
 */
function surroundings({buffered, currentTime, duration}) {
  const rest = duration - currentTime
  let ahead = 0
  for (let index = 0; index < buffered.length; index++) {
    const gap = buffered.start(index) - currentTime
    if (gap > MIN_GAP_SECONDS) return {ahead, gap, rest}
    ahead = Math.max(ahead, buffered.end(index) - currentTime)
  }
  return {ahead, gap: Infinity, rest}
}

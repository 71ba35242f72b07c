// Keeps one SourceBuffer filled ahead of where the film is.
import {pause} from "../frame/dom.js"
import {backOff} from "../frame/retry.js"
import {Problem} from "../frame/net.js"
import {MAX_BUFFER_SECONDS} from "./abr.js"

const BEHIND_SECONDS = 30

export class Feed {
  /** Tracks by the numbers of the segments that the buffer has of them. */
  held = new Map()
  #turn = new AbortController()
  #initialised
  #dropFrom = Infinity
  #goal = MAX_BUFFER_SECONDS

  /**
   * `supply` has `segments()`, the times of all; and `fetch(number, feed, signal)`, which gives `{track, bytes}`, or null where
   * it has thought better of it.
   */
  constructor(video, buffer, supply) { Object.assign(this, {video, buffer, supply}) }

  numberAt(seconds) { return Math.max(0, this.supply.segments().findLastIndex(one => one.start <= seconds)) }

  /** The first segment from here on that is not held; undefined where all are. */
  get missing() {
    for (let number = this.numberAt(this.video.currentTime); number < this.supply.segments().length; number++) {
      if (!this.held.has(number)) return number
    }
  }

  get secondsAhead() {
    const all = this.supply.segments()
    return Math.max(0, (all[this.missing]?.start ?? all.at(-1).start + all.at(-1).seconds) - this.video.currentTime)
  }

  /** Gives up what it is doing and looks again; what it holds from some second on is fetched anew. */
  restart(seconds = Infinity) {
    this.#dropFrom = Math.min(this.#dropFrom, seconds)
    this.#turn.abort()
  }

  /** Until the signal ends it. `filled` is called while it has all that is left. */
  async run(signal, filled) {
    for (let failures = 0; !signal.aborted;) {
      // Frees the listeners of the last turn where AbortSignal.any is a polyfill.
      this.#turn.abort()
      this.#turn = new AbortController()
      const turn = AbortSignal.any([signal, this.#turn.signal])
      try {
        await this.#tidy()
        const number = this.missing
        if (number === undefined) filled()
        if (number === undefined || this.secondsAhead >= this.#goal) await pause(250, turn)
        else await this.#add(number, turn)
        failures = 0
      } catch (problem) {
        if (turn.aborted) continue
        // Nobody is told while there is something to show.
        if (!problem.isPassing || this.secondsAhead < 0.5) throw problem
        await backOff(++failures, problem, turn)
      }
    }
  }

  async #add(number, turn) {
    const got = await this.supply.fetch(number, this, turn)
    if (!got || turn.aborted) return
    try {
      if (this.#initialised !== got.track) {
        if (this.#initialised && this.#initialised.type !== got.track.type) this.buffer.changeType?.(got.track.type)
        await this.#change(() => this.buffer.appendBuffer(got.track.init))
        this.#initialised = got.track
      }
      await this.#change(() => this.buffer.appendBuffer(got.bytes))
      this.held.set(number, got.track)
    } catch (error) {
      if (error.name !== "QuotaExceededError" || this.secondsAhead < 4) throw new Problem("decode")
      this.#goal = this.secondsAhead / 2
    }
  }

  async #tidy() {
    const all = this.supply.segments(), now = this.video.currentTime, from = this.#dropFrom
    this.#dropFrom = Infinity
    const first = all.findIndex(one => one.start >= from)
    if (first >= 0) await this.#remove(first && all[first].start, Infinity, number => number >= first)
    const oldest = this.numberAt(now - BEHIND_SECONDS)
    if (Math.min(...this.held.keys()) < oldest - 4) await this.#remove(0, all[oldest].start - 0.001, number => number < oldest)
    // A browser that is short of memory throws out what it likes, and says nothing.
    const {buffered} = this.buffer, ranges = Array.from(buffered, (_, at) => [buffered.start(at), buffered.end(at)])
    const count = this.held.size
    for (const number of this.held.keys()) {
      const middle = all[number].start + all[number].seconds / 2
      if (all[number].seconds > 0.5 && !ranges.some(([start, end]) => start <= middle && middle <= end)) this.held.delete(number)
    }
    // Should it never keep one, that is not fetched as fast as the link allows.
    if (this.held.size < count) await pause(250)
  }

  #remove(start, end, isGone) {
    for (const number of this.held.keys()) if (isGone(number)) this.held.delete(number)
    return this.#change(() => this.buffer.remove(start, end))
  }

  #change(begin) {
    return new Promise((resolve, reject) => {
      this.buffer.onupdateend = resolve
      this.buffer.onerror = () => reject(new Problem("decode"))
      begin()
    })
  }
}

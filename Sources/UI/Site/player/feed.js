// Keeps one SourceBuffer filled ahead of where the film is.
import {pause} from "../frame/dom.js"
import {backOff} from "../frame/retry.js"
import {Problem} from "../frame/net.js"
import {MAX_BUFFER_SECONDS} from "./abr.js"

const BEHIND_SECONDS = 30
/** Appending or removing a segment may cost its neighbour a frame. */
const SLACK_SECONDS = 0.1

export class Feed {
  /** Tracks by the numbers of the segments that the buffer has of them. */
  held = new Map()
  /** What the buffer had of each segment just after it was appended. The index may differ by some frames. */
  #appended = new Map()
  #turn = new AbortController()
  #initialised
  /** The number of the segment that is being fetched. */
  #loading
  #dropFrom = Infinity
  #goal = MAX_BUFFER_SECONDS

  /**
   * `supply` has `segments()`, the times of all; and `fetch(number, feed, signal, appendEarly)`, which gives `{track, bytes}`,
   * or null where it has thought better of it. Meanwhile it may call `appendEarly(track, bytes)` with all that has
   * arrived. Nothing is appended before its promise `ready`.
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

  /** A download that the new position needs first goes on. */
  followSeek() {
    if (this.#loading === undefined || this.#loading !== this.missing) this.restart()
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
    let appending = Promise.resolve(this.supply.ready)
    let arrived
    let appendedBytes = 0
    // Pieces that arrive during an append go in together.
    const append = (track, bytes) => {
      arrived = bytes
      appending = appending.then(async () => {
        if (turn.aborted) return
        const rest = appendedBytes ? arrived.slice(appendedBytes) : arrived
        await this.#initialise(track)
        if (!rest.length) return
        await this.#append(rest)
        appendedBytes += rest.length
      })
      // It is awaited below.
      appending.catch(() => {})
    }
    this.#loading = number
    try {
      const got = await this.supply.fetch(number, this, turn, append)
      if (got) append(got.track, got.bytes)
      await appending.catch(error => this.#handleAppendError(error))
      if (!got || appendedBytes < got.bytes.length) return
      appendedBytes = 0
      this.#appended.set(number, this.#buffered(number))
      this.held.set(number, got.track)
    } finally {
      this.#loading = undefined
      await appending.catch(() => {})
      if (appendedBytes && !this.video.error) await this.#discardPart(number)
    }
  }

  #handleAppendError(error) {
    if (error instanceof Problem) throw error
    if (error.name !== "QuotaExceededError" || this.secondsAhead < 4) throw new Problem("decode")
    this.#goal = this.secondsAhead / 2
  }

  async #initialise(track) {
    if (this.#initialised === track) return
    if (this.#initialised && this.#initialised.type !== track.type) this.buffer.changeType?.(track.type)
    await this.#append(track.init)
    this.#initialised = track
  }

  /** The parser still waits for the rest of the segment, and the next try may take another rendition. */
  async #discardPart(number) {
    const {video} = this
    const {start, seconds} = this.supply.segments()[number] ?? {}
    this.buffer.abort()
    // Some parsers forget the initialization segment too.
    this.#initialised = {type: this.#initialised.type}
    if (!seconds) return
    await this.#remove(start, start + seconds - 0.001, one => one === number)
    // A decoder that was within the segment would wait for the next key frame.
    if (!video.seeking && this.numberAt(video.currentTime) === number) video.currentTime += 0.001
  }

  /** A full buffer gives up what was played, and what a seek has left further on. */
  async #append(bytes) {
    const append = () => this.#change(() => this.buffer.appendBuffer(bytes))
    try {
      await append()
    } catch (error) {
      if (error.name !== "QuotaExceededError") throw error
      await this.#removeBefore(this.numberAt(this.video.currentTime))
      await this.#removeFrom(this.missing)
      await append()
    }
  }

  async #tidy() {
    const all = this.supply.segments(), now = this.video.currentTime, from = this.#dropFrom
    this.#dropFrom = Infinity
    await this.#removeFrom(all.findIndex(one => one.start >= from))
    const oldest = this.numberAt(now - BEHIND_SECONDS)
    if (Math.min(...this.held.keys()) < oldest - 4) await this.#removeBefore(oldest)
    // A browser that is short of memory throws out what it likes, and says nothing.
    const count = this.held.size
    for (const number of this.held.keys()) {
      if (all[number].seconds > 0.5 && this.#isEvicted(number)) this.held.delete(number)
    }
    // Should it never keep one, that is not fetched as fast as the link allows.
    if (this.held.size < count) await pause(250)
  }

  /** The last part of a segment that is buffered without a gap, if any. */
  #buffered(number) {
    // The audio track may just have changed to a shorter one.
    const {start, seconds} = this.supply.segments()[number] ?? {}, {buffered} = this.buffer
    const clip = (_, at) =>
      ({start: Math.max(start, buffered.start(at)), end: Math.min(start + seconds, buffered.end(at))})
    return Array.from(buffered, clip).findLast(part => part.end - part.start > SLACK_SECONDS)
  }

  /** The played part of a segment is not needed. */
  #isEvicted(number) {
    const before = this.#appended.get(number), left = this.#buffered(number)
    if (!before || !left) return true
    const neededFrom = Math.max(before.start, this.video.currentTime)
    return left.start > neededFrom + SLACK_SECONDS || left.end < before.end - SLACK_SECONDS
  }

  async #removeBefore(first) {
    if (first > 0) await this.#remove(0, this.supply.segments()[first].start - 0.001, number => number < first)
  }

  async #removeFrom(first) {
    const segment = this.supply.segments()[first]
    if (segment) await this.#remove(first && segment.start, Infinity, number => number >= first)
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

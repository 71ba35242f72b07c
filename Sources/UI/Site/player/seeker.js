// @ts-check
// Seeking in steps. A held key moves only the preview, in growing steps, and the video follows when it is released.

export const STEP_SECONDS = 10
/** The step for each second that the key has been held. */
const HELD_STEP_SECONDS = [STEP_SECONDS, STEP_SECONDS, 30, 30, 60, 60, 120]
/** A short title gets smaller steps. */
const MIN_STEPS = 40
/** Keyboards repeat at different rates. */
const STEP_MILLISECONDS = 200
/** After this long without a press the preview closes, and a key whose release was lost counts as released. */
const REST_MILLISECONDS = 1000

export class Seeker {
  /** The second to preview. @type {number | undefined} */
  target
  /** Whether the video has yet to go there. */
  isPending = false
  onchange = () => {}
  #direction = 0
  #pressedAt = 0
  #steppedAt = 0
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer

  /** @param {{video: {currentTime: number}, seconds: number, signal: AbortSignal}} engine */
  constructor({video, seconds, signal}) {
    this.video = video
    this.seconds = seconds
    signal.addEventListener("abort", () => clearTimeout(this.#timer))
  }

  /** A second press without a release means that the key is held. @param {number} direction -1 or 1 */
  press(direction) {
    const now = performance.now()
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.#close(), REST_MILLISECONDS)
    if (direction !== this.#direction) {
      this.release()
      this.#direction = direction
      this.#pressedAt = now
      this.video.currentTime = this.#step(this.video.currentTime, STEP_SECONDS)
    } else if (now - this.#steppedAt >= STEP_MILLISECONDS) {
      const stage = Math.min(Math.floor((now - this.#pressedAt) / 1000), HELD_STEP_SECONDS.length - 1)
      this.isPending = true
      this.#step(this.target ?? 0, Math.min(HELD_STEP_SECONDS[stage], Math.max(STEP_SECONDS, this.seconds / MIN_STEPS)))
    }
  }

  release() {
    if (this.isPending) this.video.currentTime = this.target ?? 0
    this.isPending = false
    this.#direction = 0
  }

  /** @param {number} from @param {number} seconds */
  #step(from, seconds) {
    this.#steppedAt = performance.now()
    this.target = Math.min(Math.max(0, from + this.#direction * seconds), this.seconds)
    this.onchange()
    return this.target
  }

  #close() {
    this.release()
    this.target = undefined
    this.onchange()
  }
}

// A video element whose clock runs while it has buffered media and a working decoder. It needs the manual clock.
const STEP_MILLISECONDS = 50

export class ScriptedVideo extends EventTarget {
  /** Pairs of start and end. */
  ranges = []
  duration = 600
  paused = false
  ended = false
  seeking = false
  playbackRate = 1
  readyState = 1
  played = {length: 0}
  src = "blob:"
  /** "clock" stops everything, and "frames" only the video. */
  frozen = null
  frameRate = 25
  seeks = []
  #position = 0
  #frames = 0

  constructor() {
    super()
    this.#run()
  }

  get currentTime() { return this.#position }

  set currentTime(seconds) {
    this.seeks.push(this.#position = seconds)
    this.seeking = true
    this.tell("seeking")
  }

  get buffered() {
    return {length: this.ranges.length, start: at => this.ranges[at][0], end: at => this.ranges[at][1]}
  }

  getVideoPlaybackQuality() { return {totalVideoFrames: Math.floor(this.#frames)} }

  tell(...types) {
    for (const type of types) this.dispatchEvent(new Event(type))
  }

  #run() {
    setTimeout(() => this.#run(), STEP_MILLISECONDS)
    const seconds = STEP_MILLISECONDS / 1000
    const hasMedia = this.ranges.some(([start, end]) => start <= this.#position && this.#position + seconds <= end)
    if (!hasMedia || this.frozen === "clock") {
      if (this.readyState > 2) this.tell("waiting")
      this.readyState = Math.min(this.readyState, 2)
      return
    }
    const before = this.readyState
    this.readyState = 4
    this.seeking = false
    if (before < 2) this.tell("loadeddata")
    if (this.paused) return
    if (before < 4) this.tell("playing")
    this.played = {length: 1}
    this.#position += seconds
    if (this.frozen !== "frames") this.#frames += seconds * this.frameRate
    this.tell("timeupdate")
  }
}

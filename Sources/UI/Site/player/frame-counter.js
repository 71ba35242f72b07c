// @ts-check
// Notices a video decoder that has stopped while the audio, and so the clock, goes on.

/** Some devices count no frames, and a slide show has few. So the counter must first have risen this often. */
const MIN_RISES = 20
const MIN_FROZEN_SECONDS = 2
/** In units of the longest time between two rises. A decoder is done before the end, since it works ahead. */
const FROZEN_INTERVALS = 4
const AHEAD_INTERVALS = 20

export class FrameCounter {
  #frames = 0
  #rises = 0
  /** These two are in seconds of the title. */
  #sinceRise = 0
  #longestInterval = 0

  /** @param {HTMLVideoElement} video */
  constructor(video) {
    this.video = video
  }

  /** Whether the video is frozen, now that the clock has advanced by these seconds. @param {number} seconds */
  isFrozenAfter(seconds) {
    const {video} = this
    const frames = video.getVideoPlaybackQuality?.().totalVideoFrames ?? 0
    // Browsers do not decode what nobody sees.
    this.#sinceRise = document.hidden ? 0 : this.#sinceRise + seconds
    if (frames !== this.#frames) {
      if (this.#rises++ < MIN_RISES) this.#longestInterval = Math.max(this.#longestInterval, this.#sinceRise)
      this.#frames = frames
      this.#sinceRise = 0
    }
    return this.#rises > MIN_RISES && video.duration - video.currentTime > AHEAD_INTERVALS * this.#longestInterval
      && this.#sinceRise > Math.max(MIN_FROZEN_SECONDS, FROZEN_INTERVALS * this.#longestInterval)
  }
}

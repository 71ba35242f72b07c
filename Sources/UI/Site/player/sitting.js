// @ts-check
// Speed and mute last across episodes and retries, until the viewer leaves the player.

let settings = {}

/** @param {HTMLVideoElement} video @param {AbortSignal} signal */
export function continueSitting(video, signal) {
  Object.assign(video, settings)
  const save = () => {
    const {muted, playbackRate} = video
    // Loading a source resets the rate to the default.
    settings = {muted, playbackRate, defaultPlaybackRate: playbackRate}
  }
  for (const type of ["ratechange", "volumechange"]) video.addEventListener(type, save, {signal})
}

export const endSitting = () => settings = {}

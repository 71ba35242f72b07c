// @ts-check
// Full screen in three forms: the standard's, Safari's before 16.4, and the iPhone's, which takes only a video element.

/** @type {any} */
const page = document

export const FULLSCREEN_EVENTS = ["fullscreenchange", "webkitfullscreenchange"]

// compat fullscreenElement, webkitFullscreenElement: a browser has one or the other
export const isFullscreen = () => Boolean(page.fullscreenElement ?? page.webkitFullscreenElement)

// compat fullscreenEnabled, webkitFullscreenEnabled: a browser has one or the other
const takesDocument = () => Boolean(page.fullscreenEnabled ?? page.webkitFullscreenEnabled)

/** @param {HTMLVideoElement} video */
export const hasFullscreen = video => takesDocument() || "webkitEnterFullscreen" in video

export function leaveFullscreen() {
  // compat exitFullscreen, webkitExitFullscreen: a browser has one or the other
  if (isFullscreen()) (page.exitFullscreen ?? page.webkitExitFullscreen).call(page)
}

/** Prefers the whole document, which stays from one episode to the next. @param {any} video */
export async function toggleFullscreen(video) {
  const root = page.documentElement
  if (isFullscreen()) leaveFullscreen()
  // compat requestFullscreen, webkitRequestFullscreen: a browser has one or the other
  else if (takesDocument()) await (root.requestFullscreen ?? root.webkitRequestFullscreen).call(root)
  // compat webkitEnterFullscreen: the iPhone's only form
  else video.webkitEnterFullscreen()
}

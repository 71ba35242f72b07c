// @ts-check
// Clicks and taps on the video. A click pauses and a double click toggles full screen. A double tap seeks on either
// side, as does each further tap, and toggles full screen in the middle.

const DOUBLE_TAP_MILLISECONDS = 400
const SIDE_SHARE = 0.4

/**
 * @param {{video: HTMLVideoElement, signal: AbortSignal}} engine
 * @param {{toggle: () => void, fill: () => void}} act
 * @param {import("./seeker.js").Seeker} seeker
 */
export function listenToGestures({video, signal}, act, seeker) {
  let isTouch = false
  let last = {side: 0, at: -Infinity}

  /** @param {PointerEvent} event */
  function tap({offsetX, timeStamp}) {
    const share = offsetX / video.clientWidth
    const side = Number(share > 1 - SIDE_SHARE) - Number(share < SIDE_SHARE)
    const isDouble = side === last.side && timeStamp - last.at < DOUBLE_TAP_MILLISECONDS
    last = {side, at: timeStamp}
    if (!isDouble) return
    if (!side) return act.fill()
    seeker.press(side)
    seeker.release()
  }

  video.addEventListener("pointerup", event => {
    isTouch = event.pointerType === "touch"
    if (isTouch && event.isPrimary) tap(event)
    if (!isTouch && !event.button) act.toggle()
  }, {signal})
  video.addEventListener("dblclick", () => isTouch || act.fill(), {signal})
}

// @ts-check
// AirPlay and the Remote Playback API. The receiver fetches the HLS itself, so both need the native engine.
import {iconButton} from "../frame/dom.js"
import {notice} from "../frame/notice.js"
import {t} from "../frame/texts.js"
import {playsHLS} from "./native-engine.js"

const remoteOf = (/** @type {any} */ video) => video.remote

/** @param {any} video */
// compat webkitCurrentPlaybackTargetIsWireless: undefined except in Safari
export const isCasting = video => video.webkitCurrentPlaybackTargetIsWireless || remoteOf(video)?.state === "connected"

/** @param {any} video @param {AbortSignal} signal @param {() => void} listener */
export function onCastingChange(video, signal, listener) {
  video.addEventListener("webkitcurrentplaybacktargetiswirelesschanged", listener, {signal})
  for (const type of ["connect", "disconnect"]) remoteOf(video)?.addEventListener(type, listener, {signal})
}

/**
 * @param {{video: any, signal: AbortSignal, isNative?: boolean}} engine
 * @param {boolean} isEncrypted Only AirPlay passes keys on.
 * @param {() => Promise<void>} prepare Continues in native HLS, on a stream that survives while this device sleeps.
 */
export function castButton({video, signal, isNative}, isEncrypted, prepare) {
  const mind = () => isCasting(video) && prepare()
  if (isNative) {
    onCastingChange(video, signal, mind)
    video.addEventListener("playing", mind, {signal, once: true})
  }
  // compat webkitShowPlaybackTargetPicker: undefined except in Safari
  if (isNative && video.webkitShowPlaybackTargetPicker) {
    // compat webkitShowPlaybackTargetPicker: undefined except in Safari
    const button = iconButton("airplay", "AirPlay", () => video.webkitShowPlaybackTargetPicker(), {hidden: true})
    video.addEventListener("webkitplaybacktargetavailabilitychanged", (/** @type {any} */ event) => {
      button.hidden = event.availability !== "available"
    }, {signal})
    return button
  }
  // Desktop browsers cast from their own menu.
  if (isEncrypted || !remoteOf(video) || !matchMedia("(pointer: coarse)").matches || !playsHLS()) return null
  return iconButton("cast", t("Play on another device"), async () => {
    await prepare()
    if (!video.readyState) await new Promise(resolve => video.addEventListener("loadedmetadata", resolve, {once: true}))
    await remoteOf(video).prompt().catch((/** @type {Error} */ error) => {
      if (error.name !== "NotAllowedError") notice(t("No device was found. Check that it’s on, and try again."))
    })
  })
}

// @ts-check
// The remote controls of Tizen and webOS, whose keys have numbers but no standard names.

/** @type {Record<number, string>} */
const MEDIA_KEYS = {
  19: "MediaPause", 412: "MediaRewind", 413: "MediaStop", 415: "MediaPlay", 417: "MediaFastForward",
  10233: "MediaTrackNext", 10252: "MediaPlayPause",
}
const TIZEN_BACK = 10009
const WEBOS_BACK = 461
/** @type {any} */
const platform = window

/** Its name in the UI Events standard. Every Back key is "GoBack". @param {KeyboardEvent} event */
export function keyName({key, keyCode}) {
  if (key === "BrowserBack" || keyCode === TIZEN_BACK || keyCode === WEBOS_BACK) return "GoBack"
  return MEDIA_KEYS[keyCode] ?? key
}

/** Tizen sends an app only the media keys that it has registered. */
export function registerMediaKeys() {
  for (const name of Object.values(MEDIA_KEYS)) {
    try {
      // compat registerKey: only on Tizen
      platform.tizen?.tvinputdevice?.registerKey(name)
    } catch {
      // This remote lacks the key, or the app lacks the privilege.
    }
  }
}

/** What Back does on the first page. */
export function exitApp() {
  // compat getCurrentApplication, exit: only on Tizen
  if (platform.tizen?.application) platform.tizen.application.getCurrentApplication().exit()
  // compat PalmSystem, platformBack: only on webOS
  else if (platform.PalmSystem?.platformBack) platform.PalmSystem.platformBack()
  else history.back()
}

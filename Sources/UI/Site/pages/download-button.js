// @ts-check
// The button beside a film or an episode. It starts the download, shows its progress, and then leads to Downloads.
import {fill, h, icon} from "../frame/dom.js"
import {orSay} from "../frame/problems.js"
import {go} from "../frame/router.js"
import {profileID} from "../frame/session.js"
import {t} from "../frame/texts.js"
import {isExpired} from "../offline/licences.js"
import {canDownload, isStarted, startDownload} from "../offline/queue.js"
import {changes, read, requestPersistence} from "../offline/storage.js"

/** @typedef {import("../offline/storage.js").Download} Download */

/** @param {Download} download */
export const percentOf = ({storedBytes, totalBytes}) => Math.floor(100 * storedBytes / (totalBytes || 1))

/** @param {Download | undefined} download */
function lookOf(download) {
  if (!download || !(profileID() in download.positions)) return {mark: icon("download"), text: t("Download")}
  if (isExpired(download)) return {mark: icon("again"), text: t("Renew")}
  if (download.state === "ready") return {mark: icon("downloaded"), text: t("Downloaded"), isStarted: true}
  if (!isStarted(download)) return {mark: icon("download"), text: t("Resume download")}
  const percent = percentOf(download)
  const mark = h("span.download-ring", {"--done": `${percent}%`})
  return {mark, text: t("Downloading, {0}%", percent), isStarted: true}
}

/**
 * @param {import("../offline/licences.js").Wanted} wanted
 * @param {AbortSignal} signal
 * @param {string} [episodeName] An episode's button has no text.
 */
export function downloadButton(wanted, signal, episodeName) {
  if (!canDownload) return null
  let look = lookOf(undefined)
  const button = h(episodeName === undefined ? "button.button" : "button.round", {onclick: orSay(async () => {
    if (look.isStarted) return go("/downloads")
    requestPersistence()
    await startDownload(wanted)
  })})
  const draw = () => {
    if (episodeName === undefined) return fill(button, look.mark, h("span", look.text))
    button.setAttribute("aria-label", button.title = `${look.text}: ${episodeName}`)
    return fill(button, look.mark)
  }
  const refresh = orSay(async () => {
    look = lookOf(await read(wanted.episode_id ?? wanted.video_id))
    draw()
  })
  changes.addEventListener("change", refresh, {signal})
  refresh(null)
  return draw()
}

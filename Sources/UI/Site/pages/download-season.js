// @ts-check
// The button that downloads a season, and the message if only a part of it can be queued.
import {fill, h, icon} from "../frame/dom.js"
import {explain, orSay} from "../frame/problems.js"
import {go} from "../frame/router.js"
import {profileID} from "../frame/session.js"
import {t} from "../frame/texts.js"
import {canDownload, isStarted, ownDownloads, startDownload} from "../offline/queue.js"
import {changes, requestPersistence} from "../offline/storage.js"

/**
 * @param {import("./episodes.js").Series} series
 * @param {AbortSignal} signal
 */
export function seasonDownload({video_id, title: name, episodes}, signal) {
  // Unwatched episodes come first, in case the plan has no room for all.
  const ids = episodes.filter(one => one.is_available)
    .sort((a, b) => Number(a.is_watched ?? 0) - Number(b.is_watched ?? 0)).map(one => one.episode_id)
  if (!canDownload || ids.length < 2) return null
  const started = async () => (await ownDownloads()).filter(one => ids.includes(one.key) && isStarted(one))
  const label = h("span", t("Download season"))
  const message = h("p.facts", {role: "status"})
  let isQueueing = false

  async function queue() {
    const profile = profileID()
    const keys = (await started()).map(one => one.key)
    if (keys.length === ids.length) return go("/downloads")
    requestPersistence()
    fill(message)
    try {
      for (const episode_id of ids.filter(id => !keys.includes(id))) {
        if (profile !== profileID()) return
        await startDownload({video_id, episode_id, name})
        keys.push(episode_id)
      }
    } catch (problem) {
      if (!message.isConnected) throw problem
      fill(message, t("Episodes added: {0} of {1}.", keys.length, ids.length), " ", explain(problem).text)
    }
  }

  async function onclick() {
    if (isQueueing) return
    isQueueing = true
    await orSay(queue)(null)
    isQueueing = false
  }

  const draw = orSay(async () => {
    const all = await started()
    const ready = all.filter(one => one.state === "ready").length
    fill(label, all.length < ids.length ? t("Download season") : t("{0} of {1} downloaded", ready, ids.length))
  })
  changes.addEventListener("change", draw, {signal})
  draw(null)
  return h(".actions", h("button.button", {onclick}, icon("download"), label), message)
}

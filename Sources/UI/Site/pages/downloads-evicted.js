// @ts-check
// The part of the Downloads page that lists what the browser has deleted.
import {leave} from "../frame/cards.js"
import {h, iconButton, said} from "../frame/dom.js"
import {orSay} from "../frame/problems.js"
import {profileID} from "../frame/session.js"
import {t} from "../frame/texts.js"
import {startDownload} from "../offline/queue.js"
import {evicted, forgetEvicted, requestPersistence} from "../offline/storage.js"
import {line, part} from "./account.js"
import {titleDetails} from "./title-details.js"

export async function evictedSection() {
  const own = (evicted() ?? []).filter(one => one.profile === profileID())
  // A title that is no longer offered is left out.
  const rows = (await Promise.all(own.map(({key}) => row(key).catch(() => null)))).filter(Boolean)
  const section = part(t("Deleted by your browser"),
    h("p.facts", t("These no longer count towards your plan’s limit.")),
    h("ul.lines", {onemptied: () => section.remove()}, rows))
  return rows.length > 0 && section
}

/** @param {string} key */
async function row(key) {
  const {video_id, title, episodes = []} = await titleDetails(key, {fields: "title,episodes"})
  const episode = episodes.find(one => one.episode_id === key)
  const name = episode?.title ?? title
  const dismiss = () => {
    forgetEvicted(key)
    leave(item)
  }
  const restore = orSay(async () => {
    requestPersistence()
    await startDownload({video_id, episode_id: episode?.episode_id, name: title})
    leave(item)
  })
  const item = line(said(title), episode && said(name), [
    iconButton("download", t("Download {0} again", name), restore), iconButton("close", t("Remove {0}", name), dismiss),
  ])
  return item
}

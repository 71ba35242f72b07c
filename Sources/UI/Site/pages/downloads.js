// @ts-check
// The profile's downloads. This page works without a network.
import {ask, askFor, path} from "../frame/api.js"
import {leave, watchPath} from "../frame/cards.js"
import {fill, h, icon, iconButton, relabel, said} from "../frame/dom.js"
import {explain, orSay, state} from "../frame/problems.js"
import {go} from "../frame/router.js"
import {profileID, session} from "../frame/session.js"
import {date, language, length, t} from "../frame/texts.js"
import {reclaimEvicted} from "../offline/evictions.js"
import {isExpired} from "../offline/licences.js"
import {
  canDownload, failures, fullName, ownDownloads, pauseDownload, removeDownload, startDownload, wantedBy,
} from "../offline/queue.js"
import {changes, isPersisted, readPiece} from "../offline/storage.js"
import {button, forGrownUps, line, part} from "./account.js"
import {percentOf} from "./download-button.js"
import {evictedSection} from "./downloads-evicted.js"

/** @typedef {import("../offline/storage.js").Download} Download */

/** The browser's offer to install the app, if it has made one. @type {any} */
let installOffer
addEventListener("beforeinstallprompt", event => installOffer = event)

/** @param {{signal: AbortSignal}} visit */
export async function downloads({signal}) {
  const list = h("ul.lines.downloads")
  const offline = h("p.banner", icon("cloud"), t("You’re offline. Your downloads still play."))
  const empty = canDownload
    ? state("download", t("No downloads yet"),
      h("p", t("Download films and episodes to watch them without a network.")),
      h("a.button.primary", {href: "/browse?available=true"}, t("Find something to watch")))
    : state("download", t("This browser can’t keep downloads."))
  const warning = h("p.facts", t("Your browser may delete downloads if space runs low or you stay away for a week."))
  const isPersistent = canDownload && await isPersisted()
  /** @type {Map<string, Row>} */
  const rows = new Map()
  const draw = async () => {
    const all = await ownDownloads()
    for (const [key, row] of rows) {
      if (!all.some(one => one.key === key) && rows.delete(key)) leave(row.element)
    }
    for (const download of all) {
      const row = rows.get(download.key) ?? new Row(download)
      if (!rows.has(download.key)) list.append(row.element)
      rows.set(download.key, row)
      row.draw(download)
    }
    empty.hidden = all.length > 0
    warning.hidden = isPersistent || !all.length
    offline.hidden = Boolean(session.token) && navigator.onLine
  }
  changes.addEventListener("change", draw, {signal})
  for (const type of ["online", "offline"]) addEventListener(type, draw, {signal})
  await draw()
  const page = h(".page.narrow", h("h1", t("Downloads")), offline, list, warning, empty,
    installOffer && installBanner())
  const addAbsent = async () => {
    const {elsewhere} = await reclaimEvicted()
    const lost = await evictedSection()
    if (lost) empty.before(lost)
    const others = !forGrownUps("") && await otherDevices(elsewhere)
    if (others) page.append(others)
  }
  if (session.token) addAbsent().catch(() => {})
  return page
}

/** @param {number} bytes */
function size(bytes) {
  const rounded = (/** @type {number} */ value) =>
    value.toLocaleString(language, {maximumFractionDigits: value < 10 ? 1 : 0})
  return bytes < 1e9 ? `${rounded(bytes / 1e6)} MB` : `${rounded(bytes / 1e9)} GB`
}

/** What a row says, and what its button does. @param {Download} download */
function statusOf(download) {
  const name = fullName(download)
  const wanted = wantedBy(download)
  const start = () => startDownload(wanted)
  if (isExpired(download)) {
    const text = t("Expired. Go online to renew it.")
    return {text, isBad: true, icon: "again", label: t("Renew {0}", name), act: start}
  }
  if (download.state === "ready") {
    const until = t("Until {0}", date(download.expiresAt))
    const act = () => go(watchPath(wanted.video_id, wanted.episode_id, true))
    const text = `${length(download.seconds * 1000)} · ${size(download.totalBytes)}\n${until}`
    return {text, icon: "play", label: t("Play {0}", name), act}
  }
  const resume = {icon: "download", label: t("Resume downloading {0}", name), act: start}
  const problem = failures.get(download.key)
  if (problem) {
    const text = problem.isPassing ? t("Interrupted. It continues when you’re back online.") : explain(problem).text
    return {...resume, text, isBad: true}
  }
  if (download.state === "paused") return {...resume, text: t("Paused at {0}%", percentOf(download))}
  const {storedBytes, totalBytes} = download
  const text = totalBytes ? t("{0} of {1}", size(storedBytes), size(totalBytes)) : t("Waiting")
  return {text, icon: "pause", label: t("Pause downloading {0}", name), act: () => pauseDownload(download)}
}

/** Its elements stay while it changes, so that progress does not take away the focus or a tap. */
class Row {
  #watched = h("span.progress")
  #art = h("span.art", this.#watched)
  #status = h("span.facts")
  #meter = h("span.meter", {role: "progressbar", "aria-label": t("Download")})
  #action = h("button.round", {onclick: orSay(() => statusOf(this.download).act())})
  #hasPoster = false

  /** @param {Download} download */
  constructor(download) {
    const {episode} = download.manifest
    this.download = download
    this.element = h("li", this.#art,
      h("span.text", h("span.name", said(download.name)),
        episode && h("span.subtitle", `${episode.episode} · `, said(episode.title)), this.#status, this.#meter),
      this.#action, iconButton("bin", t("Remove {0}", fullName(download)), orSay(() => removeDownload(this.download))))
  }

  /** @param {Download} download */
  draw(download) {
    this.download = download
    const status = statusOf(download)
    const watchedSeconds = download.positions[profileID()] / 1000
    fill(this.#status, status.text).classList.toggle("alert", "isBad" in status)
    relabel(this.#action, status.icon, status.label)
    this.#meter.hidden = !["loading", "paused"].includes(download.state)
    this.#meter.style.setProperty("--done", `${percentOf(download)}%`)
    this.#meter.setAttribute("aria-valuenow", percentOf(download))
    this.#watched.hidden = !watchedSeconds
    this.#watched.style.setProperty("--done", `${100 * watchedSeconds / download.seconds}%`)
    if (download.totalBytes && !this.#hasPoster) this.#showPoster()
  }

  async #showPoster() {
    this.#hasPoster = true
    const poster = await readPiece(this.download.key, "poster")
    if (!poster) return
    const src = URL.createObjectURL(new Blob([poster.bytes], {type: poster.type}))
    this.#art.prepend(h("img.loaded", {src, alt: "", onload: () => URL.revokeObjectURL(src)}))
  }
}

function installBanner() {
  const banner = h(".banner.install", h("p", t("Install {service} to open your downloads from the home screen.")),
    button(t("Install"), async () => {
      banner.remove()
      await installOffer.prompt()
      installOffer = undefined
    }))
  return banner
}

/** These count towards the plan's limit too. @param {import("../offline/evictions.js").Listed[]} others */
async function otherDevices(others) {
  const lines = await Promise.all(others.map(async ({download_id, video_id, device}) => {
    const {title} = await askFor("GET", path`/titles/${video_id}`, {fields: "title"}).catch(() => ({}))
    const item = line(said(device), said(title), button(t("Remove"), async () => {
      await ask("DELETE", `/downloads/${download_id}`)
      leave(item)
    }))
    return item
  }))
  const section = part(t("On other devices"), h("ul.lines", {onemptied: () => section.remove()}, lines))
  return lines.length > 0 && section
}

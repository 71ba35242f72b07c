// @ts-check
// Starts, pauses and removes downloads. One is fetched at a time, across all tabs.
import {Problem} from "../frame/net.js"
import {notice} from "../frame/notice.js"
import {explain} from "../frame/problems.js"
import {profileID} from "../frame/session.js"
import {language} from "../frame/texts.js"
import {Source} from "../player/tracks.js"
import {isTelevision} from "../tv/layout.js"
import {cacheApp} from "./app-cache.js"
import {reclaimEvicted} from "./evictions.js"
import {acquire, discard, isExpired, withLicenceLock} from "./licences.js"
import {announce, read, readAll, update} from "./storage.js"
import {transfer} from "./transfer.js"

/** @typedef {import("./storage.js").Download} Download */

export const canDownload =
  Boolean(Source && navigator.serviceWorker && navigator.locks && window.indexedDB) && !isTelevision
/**
 * Why downloads have stopped, by key. It is not stored, because the cause may be a full disk.
 * @type {Map<string, Problem>}
 */
export const failures = new Map()
/** @type {Map<string, AbortController>} */
const running = new Map()

/** @param {Download} download */
export const fullName = ({name, manifest}) => [name, manifest.episode?.episode].filter(Boolean).join(" ")

/** By title, season and episode. */
export const ownDownloads = async () => (await readAll()).filter(({positions}) => profileID() in positions)
  .sort((a, b) => fullName(a).localeCompare(fullName(b), language, {numeric: true}))

/** Whether it plays, or will without the viewer's help. @param {Download} download */
export const isStarted = download =>
  !isExpired(download) && (download.state === "ready" || (download.state === "loading" && !failures.has(download.key)))

/** @param {Download} download @returns {import("./licences.js").Wanted} */
export const wantedBy = ({manifest, name}) =>
  ({video_id: manifest.video_id, episode_id: manifest.episode?.episode_id, name})

/** @param {any} error */
const asProblem = error => error?.name === "QuotaExceededError" ? new Problem("storage-full") : error

/** Also resumes and renews. Returns once the download is queued. @param {import("./licences.js").Wanted} wanted */
export async function startDownload(wanted) {
  const key = wanted.episode_id ?? wanted.video_id
  const profile = profileID()
  const attempt = () => withLicenceLock(() => acquire(wanted, profile))
  try {
    await attempt().catch(async problem => {
      if (problem.kind !== "downloads" || !(await reclaimEvicted()).freed) throw problem
      await attempt()
    })
    failures.delete(key)
    await update(key, () => ({state: "loading"}))
  } catch (error) {
    throw asProblem(error)
  }
  if (!running.has(key)) run(key)
}

/** Continues what a closed tab or a lost network has interrupted. */
export async function resumeInterrupted() {
  for (const download of await ownDownloads()) {
    const {key, state} = download
    if (state !== "loading" || running.has(key) || (failures.has(key) && !failures.get(key)?.isPassing)) continue
    // The viewer may have paused or removed it while earlier ones were resumed.
    if ((await read(key))?.state !== "loading") continue
    await startDownload(wantedBy(download)).catch(problem => fail(key, problem))
  }
}

/** @param {string} key @param {Problem} problem */
function fail(key, problem) {
  failures.set(key, problem)
  announce()
}

/** @param {string} key */
async function run(key) {
  const controller = new AbortController()
  const {signal} = controller
  running.set(key, controller)
  try {
    // If this fails, sync.js tries again.
    await cacheApp().catch(() => {})
    await navigator.locks.request("download", {signal}, async () => {
      const download = await read(key)
      if (download?.state === "loading") await transfer(download, signal)
    })
  } catch (error) {
    if (signal.aborted) return
    const problem = asProblem(error)
    // The queued downloads would not fit either.
    for (const stopped of problem?.kind === "storage-full" ? [...running.keys()] : [key]) {
      stop(stopped)
      fail(stopped, problem)
    }
    notice(explain(problem).text, {isGentle: true})
  } finally {
    if (!signal.aborted) stop(key)
  }
}

/** @param {string} key */
function stop(key) {
  running.get(key)?.abort()
  running.delete(key)
}

/** @param {Download} download */
export function pauseDownload({key}) {
  stop(key)
  return update(key, ({state}) => state === "loading" ? {state: "paused"} : {})
}

/** It stays on the device while another profile has it. @param {Download} download */
export async function removeDownload(download) {
  const {key, positions} = download
  const others = Object.entries(positions).filter(([profile]) => profile !== profileID())
  if (others.length) return update(key, () => ({positions: Object.fromEntries(others)}))
  stop(key)
  failures.delete(key)
  await discard(download)
}

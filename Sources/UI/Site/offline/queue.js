// @ts-check
// Starts, pauses and removes downloads. One is fetched at a time, across all tabs.
import {Problem} from "../frame/net.js"
import {notice} from "../frame/notice.js"
import {explain} from "../frame/problems.js"
import {profileID} from "../frame/session.js"
import {Source} from "../player/tracks.js"
import {isTelevision} from "../tv/layout.js"
import {cacheApp} from "./app-cache.js"
import {acquire, release} from "./licences.js"
import {announce, erase, read, readAll, update} from "./storage.js"
import {transfer} from "./transfer.js"

/** @typedef {import("./storage.js").Download} Download */

export const canDownload = Boolean(Source) && "serviceWorker" in navigator && !isTelevision
/**
 * Why downloads have stopped, by key. It is not stored, because the cause may be a full disk.
 * @type {Map<string, Problem>}
 */
export const failures = new Map()
/** @type {Map<string, AbortController>} */
const running = new Map()

export const ownDownloads = async () => (await readAll()).filter(({positions}) => profileID() in positions)

/** @param {Download} download @returns {import("./licences.js").Wanted} */
export const wantedBy = ({manifest, name}) =>
  ({video_id: manifest.video_id, episode_id: manifest.episode?.episode_id, name})

/** @param {any} error */
const asProblem = error => error?.name === "QuotaExceededError" ? new Problem("storage-full") : error

/** Also resumes and renews. Returns once the download is queued. @param {import("./licences.js").Wanted} wanted */
export async function startDownload(wanted) {
  const key = wanted.episode_id ?? wanted.video_id
  try {
    await acquire(wanted, profileID())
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
    fail(key, asProblem(error))
    notice(explain(asProblem(error)).text, {isGentle: true})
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
export async function removeDownload({key, id, positions}) {
  const others = Object.entries(positions).filter(([profile]) => profile !== profileID())
  if (others.length) return update(key, () => ({positions: Object.fromEntries(others)}))
  stop(key)
  failures.delete(key)
  await erase(key)
  release(id)
}

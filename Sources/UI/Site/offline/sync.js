// @ts-check
// Catches up while the app is open and has a network: positions, interrupted downloads, licences and the cached app.
import {ask} from "../frame/api.js"
import {profileID, renew as renewSession, session} from "../frame/session.js"
import {cacheApp} from "./app-cache.js"
import {reclaimEvicted} from "./evictions.js"
import {checkExpiry, discard, renew} from "./licences.js"
import {flush, hasQueued} from "./outbox.js"
import {canDownload, ownDownloads, resumeInterrupted} from "./queue.js"
import {announce, evicted, readAll, usesDownloads} from "./storage.js"

const RETRY_MILLISECONDS = 15_000
const REVIEW_MILLISECONDS = 3_600_000
const RENEW_MILLISECONDS = 86_400_000
/** When each task has last succeeded. @type {Map<string, number>} */
const doneAt = new Map()
let isSyncing = false

export function keepInSync() {
  addEventListener("online", () => {
    // A title may have been taken down meanwhile.
    doneAt.delete(`licences ${profileID()}`)
    sync()
  })
  setInterval(sync, RETRY_MILLISECONDS)
  sync()
}

async function sync() {
  if (isSyncing) return
  isSyncing = true
  const isInstalled = matchMedia("(display-mode: standalone)").matches
  // Other viewers get no service worker, which would only slow their requests.
  const needsApp = navigator.serviceWorker && (usesDownloads() || navigator.serviceWorker.controller || isInstalled)
  const sending = usesDownloads() ? syncDownloads() : hasQueued() && flush()
  await Promise.allSettled([needsApp && hourly("app", cacheApp), sending])
  const mayHaveLost = canDownload && session.token && (usesDownloads() || !evicted())
  if (mayHaveLost) await hourly("evictions", reclaimEvicted).catch(() => {})
  isSyncing = false
}

/** @param {string} name @param {() => Promise<unknown>} task */
async function hourly(name, task) {
  if (Date.now() - (doneAt.get(name) ?? 0) < REVIEW_MILLISECONDS) return
  await task()
  doneAt.set(name, Date.now())
}

async function syncDownloads() {
  await hourly("expiry", async () => Promise.all((await readAll()).map(checkExpiry)))
  if (!session.token) await renewSession().then(announce, () => {})
  if (session.token) await flush()
  await resumeInterrupted()
  if (session.token && profileID()) await hourly(`licences ${profileID()}`, reviewLicences)
}

/** A list that is out of date must not erase anything. @param {string} path */
const list = path => ask("GET", path, undefined, {needsQuorum: true})

async function reviewLicences() {
  const profile = profileID()
  const all = await readAll()
  const own = await ownDownloads()
  if (!all.length) return
  /** @type {[{downloads: {download_id: string, expires_at_ms: number}[]}, {profiles: {profile_id: string}[]}]} */
  const [{downloads}, {profiles}] = await Promise.all([list("/downloads"), list("/profiles")])
  for (const download of own.filter(one => one.state === "ready")) {
    const listed = downloads.find(one => one.download_id === download.id)
    const hasChanged = !listed || listed.expires_at_ms - download.skew < download.expiresAt
    if (hasChanged || Date.now() - download.renewedAt > RENEW_MILLISECONDS) await renew(download, profile)
  }
  // Nobody could remove the downloads of a deleted profile.
  for (const download of all) {
    if (!profiles.some(one => one.profile_id in download.positions)) await discard(download)
  }
}

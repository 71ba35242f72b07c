// @ts-check
// The right to keep a download: getting it, renewing it, and its expiry.
import {ask} from "../frame/api.js"
import {Problem} from "../frame/net.js"
import {deviceName} from "../frame/session.js"
import {requestWithSchemes} from "../player/encryption-schemes.js"
import {hasClearKey} from "../player/keys.js"
import {clockSkew} from "../player/playback.js"
import {refreshPreferences} from "../player/preferences.js"
import {enqueue, flush, isQueued, unqueue} from "./outbox.js"
import {erase, insert, update} from "./storage.js"

/** @typedef {import("./storage.js").Download} Download */
/** @typedef {{video_id: string, episode_id?: string, name: string}} Wanted */

/** A clock that is set back by more than this would extend a download. */
const MAX_SETBACK_MILLISECONDS = 2 * 3_600_000
const GONE = ["taken-down", "no-title", "no-episode"]
const REVOKED = ["no-download", "no-plan", "plan-downloads"]

/** @param {string} profileID @param {string} key */
export const positionName = (profileID, key) => `position ${profileID} ${key}`

/** Safari and an app installed from it may share a session, but each has its own storage. */
export function holderName() {
  // compat standalone, navigator.standalone: only in Safari
  const {standalone} = /** @type {any} */ (navigator)
  if (standalone === undefined) return deviceName()
  return `${deviceName()} ${standalone ? "app" : "browser"}`
}

/**
 * While a download is added or removed, only the server may have it. No tab must take that for an eviction.
 * @template T @param {() => Promise<T>} task @returns {Promise<T>}
 */
export const withLicenceLock = async task => await (navigator.locks?.request("licences", task) ?? task())

/** @param {any} answer */
function termsOf(answer) {
  const now = Date.now()
  const skew = clockSkew(answer)
  return {id: answer.download_id, skew, renewedAt: now, checkedAt: now, expiresAt: answer.expires_at_ms - skew}
}

/**
 * The server's position counts unless a newer one is unsent.
 * @param {Download} download
 * @param {string} profileID
 * @param {any} answer
 */
function positionsAfter({key, positions}, profileID, answer) {
  if (profileID in positions && isQueued(positionName(profileID, key))) return positions
  return {...positions, [profileID]: answer.bookmarks.resume_position_ms}
}

/** Creates or renews a download's record, with fresh URLs. @param {Wanted} wanted @param {string} profile_id */
export async function acquire({video_id, episode_id, name}, profile_id) {
  const key = episode_id ?? video_id
  const request = (/** @type {object} */ drm) =>
    ask("POST", "/downloads", {video_id, episode_id, profile_id, device: {type: "web", esn: holderName(), ...drm}})
  await flush()
  const manifest = await requestWithSchemes(["clearkey"], request).catch(problem => {
    throw problem.kind === "drm" ? new Problem("not-downloadable") : problem
  })
  refreshPreferences(manifest, profile_id)
  const terms = {...termsOf(manifest), manifest}
  unqueue(`release ${terms.id}`)
  try {
    if (manifest.drm && !await hasClearKey()) throw new Problem("not-downloadable")
    const empty = {files: [], storedBytes: 0, totalBytes: 0, seconds: 0}
    await insert({key, name, state: "loading", positions: {[profile_id]: 0}, ...empty, ...terms})
  } catch (problem) {
    release(terms.id)
    throw problem
  }
  await update(key, download => ({...terms, positions: positionsAfter(download, profile_id, manifest)}))
}

/** Throws only if the server gives no verdict. @param {Download} download @param {string} profile_id */
export async function renew({key, id}, profile_id) {
  try {
    const answer = await ask("PUT", `/downloads/${id}`, {profile_id, drm_capabilities: ["clearkey"]})
    refreshPreferences(answer, profile_id)
    await update(key, download => ({...termsOf(answer), positions: positionsAfter(download, profile_id, answer)}))
  } catch (/** @type {any} */ problem) {
    if (GONE.includes(problem.kind)) await erase(key)
    else if (REVOKED.includes(problem.kind)) await expire(key)
    else if (problem.isPassing) throw problem
    else await followList(key, id, listed => problem.kind !== "maturity" || listed.profile_id === profile_id)
  }
}

/**
 * After a refusal that may only be due to a journey, the server's list says whether a download is still valid.
 * @param {string} key @param {string} id @param {(listed: any) => boolean} suitsProfile
 */
async function followList(key, id, suitsProfile) {
  /** @type {{downloads: {download_id: string, expires_at_ms: number}[]}} */
  const {downloads} = await ask("GET", "/downloads", undefined, {needsQuorum: true})
  const listed = downloads.find(one => one.download_id === id)
  if (listed && suitsProfile(listed)) await update(key, ({skew}) => ({expiresAt: listed.expires_at_ms - skew}))
  else await expire(key)
}

/** Frees its place in the plan's limit, now or when the network is back. @param {string} id */
export function release(id) {
  enqueue(`release ${id}`, {method: "DELETE", path: `/downloads/${id}`})
  flush()
}

/** Deletes a download and frees its slot. @param {Download} download */
export const discard = ({key, id}) => withLicenceLock(async () => {
  await erase(key)
  release(id)
})

/** The segments stay, so that a renewal need not fetch them again. @param {string} key */
const expire = key => update(key, () => ({state: "expired", licence: undefined}))

/** @param {Download} download */
export function isExpired({state, expiresAt, checkedAt}) {
  const isOutside = Date.now() >= expiresAt || Date.now() < checkedAt - MAX_SETBACK_MILLISECONDS
  return state === "expired" || (state === "ready" && isOutside)
}

/**
 * Whether it is still valid. The finding is recorded, so that changing the clock cannot undo it.
 * @param {Download} download
 */
export async function checkExpiry(download) {
  const isValid = !isExpired(download)
  const recorded = isValid
    ? update(download.key, ({checkedAt}) => ({checkedAt: Math.max(checkedAt, Date.now())}))
    : expire(download.key)
  // A full disk must not keep a download from playing.
  await recorded.catch(() => {})
  return isValid
}

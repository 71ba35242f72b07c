// @ts-check
// A profile's PIN is asked for at each launch of the app, but not at a reload. Without a network it is compared with a
// hash from the last time, so that downloads are neither open to everybody nor out of reach.
import {ask} from "./api.js"
import {kept, keptInTab} from "./dom.js"
import {Problem} from "./net.js"
import {takeLock} from "./session.js"

/** @typedef {{profile_id: string, is_locked?: boolean}} Profile */

const MAX_FAILURES = 5
const PAUSE_MILLISECONDS = 60_000
/** For a browser that stores nothing. */
let unlockedID = ""

/** @param {Profile | null | undefined} profile */
export const needsPIN = profile =>
  Boolean(profile?.is_locked) && ![unlockedID, keptInTab.get("unlocked")].includes(profile?.profile_id)

/** @param {string} id */
function setUnlocked(id) {
  unlockedID = id
  keptInTab.set("unlocked", id)
}

/** @param {Profile} profile @param {string} pin */
export async function unlock({profile_id}, pin) {
  takeLock(await ask("POST", `/profiles/${profile_id}/unlock`, {pin}), profile_id)
  setUnlocked(profile_id)
  kept.set("pin", {hash: await hash(profile_id, pin).catch(() => ""), failures: 0})
}

/** @param {Profile} profile @param {string} pin */
export async function unlockOffline({profile_id}, pin) {
  const known = kept.get("pin")
  if (!known?.hash) throw new Problem("unavailable")
  if (known.failures >= MAX_FAILURES && Date.now() - known.failedAt < PAUSE_MILLISECONDS) throw new Problem("password-pause")
  const isRight = await hash(profile_id, pin) === known.hash
  kept.set("pin", {hash: known.hash, failures: isRight ? 0 : known.failures + 1, failedAt: Date.now()})
  if (!isRight) throw new Problem("wrong-pin")
  setUnlocked(profile_id)
}

/** Before another profile is chosen. @param {Profile} profile */
export async function lockAgain({profile_id}) {
  takeLock(await ask("DELETE", `/profiles/${profile_id}/unlock`))
  setUnlocked("")
}

/** A film in another tab plays on. @param {Profile} profile */
export async function lockAtLaunch({profile_id}) {
  const answer = await ask("DELETE", `/profiles/${profile_id}/unlock?keep_playing=true`).catch(() => null)
  if (answer) takeLock(answer, profile_id)
}

/** @param {string} salt @param {string} pin */
async function hash(salt, pin) {
  const encoder = new TextEncoder()
  const key = await crypto.subtle.importKey("raw", encoder.encode(pin), "PBKDF2", false, ["deriveBits"])
  const method = {name: "PBKDF2", hash: "SHA-256", salt: encoder.encode(salt), iterations: 100_000}
  return new Uint32Array(await crypto.subtle.deriveBits(method, key, 256)).join("-")
}

// Who is signed in, and who is watching. The access token is in memory alone; the next comes for a cookie that no script reads.
import {kept, pause} from "./dom.js"
import {send} from "./net.js"
import {speak} from "./texts.js"

export const session = {user: null, token: null, profile: null}
/** Tells this browser's other tabs that somebody else is there now. */
const tabs = new BroadcastChannel("session")
let renewing, renewAt = 0, tokens = 0

tabs.onmessage = ({data}) => (data !== "lock" || session.profile?.is_locked) && location.reload()

/** A device has one locked profile open at most; this token says which. */
export function takeLock(answer) {
  takeToken(answer)
  tabs.postMessage("lock")
}

function takeToken(answer) {
  tokens++
  session.token = answer.access_token
  renewAt = Date.now() + answer.expires_in * 800
}

async function enter(path, body) {
  const before = tokens
  const {value} = await send(location.origin, "POST", `/browser/${path}`, {body, seconds: 15})
  // It would open what was locked meanwhile.
  if (path === "refresh" && tokens !== before) return
  if (value.user_id !== session.user) session.profile = null
  session.user = value.user_id
  takeToken(value)
}

/** `way` is "sessions" or "accounts". */
export async function signIn(way, fields) {
  await enter(way, {...fields, device: deviceName()})
  kept.set("profile", null)
  tabs.postMessage("in")
}

/** Behind a load balancer, the next try goes to another node. */
async function refresh(tries) {
  try {
    await enter("refresh", {})
  } catch (problem) {
    if (![502, 503, 504].includes(problem.status) || tries === 1) throw problem
    await pause(400)
    await refresh(tries - 1)
  }
}

export function renew() {
  return renewing ??= refresh(3).finally(() => renewing = null)
}

/** A token that is getting old is still good while the next cannot be had. */
export function renewSoon() {
  if (Date.now() < renewAt) return
  renewAt = Date.now() + 10_000
  renew().catch(() => {})
}

/** The page is loaded anew, so that nothing of the account stays in it. */
export async function signOut() {
  await send(location.origin, "DELETE", "/browser/sessions")
  kept.set("profile", null)
  tabs.postMessage("out")
  location.assign("/sign-in")
}

export function watchAs(profile) {
  session.profile = profile
  kept.set("profile", profile?.profile_id ?? null)
  speak(profile?.language)
}

function deviceName() {
  const first = pairs => pairs.find(([word]) => navigator.userAgent.includes(word))?.[1]
  const browser = first([["Edg/", "Edge"], ["Firefox", "Firefox"], ["Chrom", "Chrome"], ["Safari", "Safari"]]) ?? "Browser"
  const system = first([["Android", "Android"], ["iPhone", "iPhone"], ["iPad", "iPad"], ["Windows", "Windows"], ["Mac", "Mac"], ["Linux", "Linux"]])
  return system ? `${browser} (${system})` : browser
}

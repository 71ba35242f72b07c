// Who is signed in, and who is watching. The access token is in memory alone; the next comes for a cookie that no script reads.
import {eraseAll, usesDownloads} from "../offline/storage.js"
import {kept, keptInTab} from "./dom.js"
import {send} from "./net.js"
import {backOff} from "./retry.js"
import {speakAs} from "./texts.js"

const MAX_REFRESHES = 3

export const session = {id: null, user: null, token: null, profile: null}
/** Tells this browser's other tabs that somebody else is there now. */
const tabs = new BroadcastChannel("session")
let renewing, renewAt = 0, oldAt = 0, tokens = 0

tabs.onmessage = ({data}) => {
  const isAffected = session.profile?.is_locked && data !== `lock ${profileID()}`
  if (!data.startsWith("lock") || isAffected) location.reload()
}

/** A device has one locked profile open at most; this token says which. Other tabs with `sparedID` stay as they are. */
export function takeLock(answer, sparedID = "") {
  takeToken(answer)
  tabs.postMessage(`lock ${sparedID}`)
}

function takeToken(answer) {
  tokens++
  session.token = answer.access_token
  renewAt = oldAt = Date.now() + answer.expires_in * 800
}

async function enter(path, body) {
  const before = tokens
  const {value} = await send(location.origin, "POST", `/browser/${path}`, {body, seconds: 15})
  // It would open what was locked meanwhile.
  if (path === "refresh" && tokens !== before) return
  if (value.user_id !== session.user) session.profile = null
  session.id = value.session_id
  session.user = value.user_id
  takeToken(value)
}

/** `way` is "sessions" or "accounts". */
export const signIn = (way, fields) => begin(way, {...fields, device: deviceName()})

export const signInByCode = device_code => begin("device-sessions", {device_code})

async function begin(way, body) {
  await enter(way, body)
  await forgetViewer()
  tabs.postMessage("in")
}

/** Downloads are licensed to one session. Broken storage must not keep anybody from signing in or out. */
async function forgetViewer() {
  kept.set("profile", null)
  kept.remove("last viewer")
  kept.remove("pin")
  kept.remove("preferences")
  keptInTab.remove("stream")
  await eraseAll().catch(console.error)
}

/** Without a network, continues as the profile that watched last. False if it can have no downloads. */
export function continueOffline() {
  const last = kept.get("last viewer")
  if (!last?.profile || !usesDownloads()) return false
  Object.assign(session, last)
  return true
}

/** False once any tab has signed out, or signed in to another account. */
export const isCurrentViewer = () => kept.get("last viewer")?.user === session.user

export const profileID = () => session.profile?.profile_id ?? ""

/** Behind a load balancer, the next try goes to another node. */
async function refresh(tries) {
  try {
    await enter("refresh", {})
  } catch (problem) {
    if (problem.kind === "signed-out") await forgetViewer()
    if (![421, 502, 503, 504].includes(problem.status) || problem.isLasting || tries === MAX_REFRESHES) throw problem
    await backOff(tries, problem)
    await refresh(tries + 1)
  }
}

export function renew() {
  return renewing ??= refresh(1).finally(() => renewing = null)
}

export const hasOldToken = () => Date.now() >= oldAt

/** A token that is getting old is still good while the next cannot be had. */
export function renewSoon() {
  if (Date.now() < renewAt) return
  renewAt = Date.now() + 10_000
  renew().catch(() => {})
}

/** The page is loaded anew, so that nothing of the account stays in it. */
export async function signOut() {
  await send(location.origin, "DELETE", "/browser/sessions")
  await forgetViewer()
  tabs.postMessage("out")
  location.assign("/sign-in")
}

export function watchAs(profile) {
  session.profile = profile
  kept.set("profile", profile?.profile_id ?? null)
  kept.set("last viewer", {user: session.user, profile})
  speakAs(profile)
}

export function deviceName() {
  const first = pairs => pairs.find(([word]) => navigator.userAgent.includes(word))?.[1]
  const television = first([["Tizen", "Samsung TV"], ["Web0S", "LG TV"]])
  if (television) return television
  const browser = first([["Edg/", "Edge"], ["Firefox", "Firefox"], ["Chrom", "Chrome"], ["Safari", "Safari"]]) ?? "Browser"
  const system = first([["Android", "Android"], ["iPhone", "iPhone"], ["iPad", "iPad"], ["Windows", "Windows"], ["Mac", "Mac"], ["Linux", "Linux"]])
  return system ? `${browser} (${system})` : browser
}

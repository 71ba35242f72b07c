// @ts-check
// The admin listener's routes, with the staff session. The access token is kept in memory only.
import {kept} from "../frame/dom.js"

/** @typedef {Record<string, any>} Json */

const TIMEOUT_MILLISECONDS = 8000
/** Without a quorum, the session asks this often whether it may make changes again. */
const READ_ONLY_RENEWAL_MILLISECONDS = 5000

/** Set until the node has answered a sign-out, since only the node can clear the cookie. */
const SIGNING_OUT = "staff-signing-out"

export const session = {
  name: "",
  token: "",
  /** @type {string[]} */
  scopes: [],
  /** Infinity for a token that the operator has pasted. */
  renewAt: 0,
  /** Called when the session has ended by itself. */
  onEnd: () => {},
}

export const isOperator = () => session.scopes.some(scope => scope.startsWith("operations"))
export const isReadOnly = () => !session.scopes.includes("operations")

/** A problem document, or a request that got no answer (status 0). */
export class Refusal extends Error {
  /** @param {number} status @param {string} message */
  constructor(status, message) {
    super(message)
    this.status = status
  }
}

/** @param {any} error */
export const describe = error => ({text: String(error.message), way: undefined, isKnown: true})

/** @param {string} method @param {string} path @param {Json | undefined} body @param {string} token */
async function send(method, path, body, token) {
  const headers = {...token && {Authorization: `Bearer ${token}`}, ...body && {"Content-Type": "application/json"}}
  const signal = AbortSignal.timeout(TIMEOUT_MILLISECONDS)
  let response
  /** @type {Json} */
  let json
  try {
    response = await fetch(path, {method, headers, body: body && JSON.stringify(body), signal})
    json = JSON.parse(await response.text() || "{}")
  } catch {
    throw new Refusal(0, "This node does not answer.")
  }
  if (response.ok) return json
  throw new Refusal(response.status, [json.title, json.detail].filter(Boolean).join(". "))
}

/** @param {Json} answer */
function adopt(answer) {
  session.name = answer.name
  session.token = answer.access_token
  session.scopes = answer.scopes
  session.renewAt = Date.now() + (isReadOnly() ? READ_ONLY_RENEWAL_MILLISECONDS : answer.expires_in * 700)
}

/** @type {Promise<unknown>} */
let lastSignOut = Promise.resolve()

/** @param {Json} credentials */
export async function signIn(credentials) {
  // Its answer would clear the new cookie.
  await lastSignOut
  adopt(await send("POST", "/staff-session", credentials, ""))
  kept.set(SIGNING_OUT, false)
}

/** @param {string} token */
export async function useToken(token) {
  if (!/^[\w.-]+$/.test(token)) throw new Refusal(400, "This is not a token. Paste the line that the command prints.")
  await send("GET", `/figures?since_ms=${Date.now()}`, undefined, token)
  Object.assign(session, {name: "token", token, scopes: ["operations"], renewAt: Infinity})
}

function forget() {
  Object.assign(session, {name: "", token: "", scopes: [], renewAt: 0})
}

export function signOut() {
  forget()
  kept.set(SIGNING_OUT, true)
  const request = send("DELETE", "/staff-session", undefined, "").then(() => kept.set(SIGNING_OUT, false))
  lastSignOut = request.catch(() => {})
  return request
}

/** Continues the session that this browser has, unless it was signed out. */
export const resume = () => kept.get(SIGNING_OUT) ? signOut() : renew()

/** @type {Promise<void> | undefined} */
let renewal

/** Exchanges the cookie for a token. */
function renew() {
  const name = session.name
  renewal ??= send("POST", "/staff-session/tokens", {}, "").then(answer => {
    // The operator may have signed out meanwhile.
    if (session.name === name) adopt(answer)
  }).finally(() => renewal = undefined)
  return renewal
}

/** @param {unknown} error @param {number} status The one that means that the session is over. */
function endOn(error, status) {
  if (!(error instanceof Refusal) || error.status !== status || !session.token) return
  forget()
  session.onEnd()
}

/** @param {string} method @param {string} path @param {Json} [body] @returns {Promise<Json>} */
export async function ask(method, path, body) {
  // The token may outlast a renewal that fails.
  if (session.token && Date.now() >= session.renewAt) await renew().catch(error => endOn(error, 403))
  try {
    return await send(method, path, body, session.token)
  } catch (error) {
    if (session.renewAt === Infinity) endOn(error, 401)
    throw error
  }
}

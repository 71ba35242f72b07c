// @ts-check
// The routes of this page's listener, with the staff session. The access token is kept in memory only.
import {kept} from "../frame/dom.js"
import {failureDetails} from "../frame/retry.js"

/** @typedef {Record<string, any>} Json */
/** @typedef {{headers?: Record<string, string>, seconds?: number, signal?: AbortSignal}} Options */
/** @typedef {{body: Blob, headers: Headers}} Answer */

const TIMEOUT_SECONDS = 8
/** Without a quorum, the session asks this often whether it may make changes again. */
const READ_ONLY_RENEWAL_MILLISECONDS = 5000
const JSON_HEADERS = {"Content-Type": "application/json"}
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

/** @param {string} scope */
export const may = scope => session.scopes.includes(scope)
export const isReadOnly = () => may("operations:read")

/** A problem document, or a request that got no answer (status 0). */
export class Refusal extends Error {
  /** The last part of the problem's type, such as already-refunded. */
  kind = ""
  retryAfter = 0

  /** @param {number} status @param {string} message @param {string} pointer The field at fault, such as /title. */
  constructor(status, message, pointer = "") {
    super(message)
    this.status = status
    this.pointer = pointer
  }
}

/** @param {any} error */
export const describe = error => ({text: String(error.message), way: undefined, isKnown: true})

/**
 * @param {string} method @param {string} path @param {Json | Blob | undefined} content @param {string} token
 * @param {Options} options @returns {Promise<Answer>}
 */
async function transfer(method, path, content, token, {headers, seconds = TIMEOUT_SECONDS, signal} = {}) {
  const isJSON = content !== undefined && !(content instanceof Blob)
  const timeout = AbortSignal.timeout(seconds * 1000)
  let response
  let body
  try {
    response = await fetch(path, {
      method, body: isJSON ? JSON.stringify(content) : /** @type {Blob | undefined} */ (content), cache: "no-store",
      headers: {...token && {Authorization: `Bearer ${token}`}, ...isJSON && JSON_HEADERS, ...headers},
      signal: signal ? AbortSignal.any([signal, timeout]) : timeout,
    })
    body = await response.blob()
  } catch {
    throw new Refusal(0, "This node does not answer.")
  }
  if (response.ok) return {body, headers: response.headers}
  /** @type {Json} */
  const problem = await read({body, headers: response.headers}).catch(() => proxyProblem(response.status))
  // A bad request's title, "The request is malformed", adds nothing to its detail.
  const title = response.status === 400 && problem.detail ? "" : problem.title
  const refusal = new Refusal(response.status, [title, problem.detail].filter(Boolean).join(". "), problem.pointer)
  refusal.kind = problem.type?.split(/[:/]/).pop() ?? ""
  const {retryAfter, requestID} = failureDetails(response)
  refusal.retryAfter = retryAfter
  if (requestID) refusal.message += ` (Request ID: ${requestID})`
  throw refusal
}

/** For a failure without a problem document, which is not a node's. @param {number} status */
function proxyProblem(status) {
  if (status !== 413) return {title: `A proxy answered with error ${status}`, detail: "Check that it reaches a node."}
  return {
    title: "A proxy refused the request as too large",
    detail: "Raise its body limit (client_max_body_size in nginx). Videos are sent in parts of 8 MiB.",
  }
}

/** @param {Answer} answer @returns {Promise<Json>} */
export const read = async answer => JSON.parse(await answer.body.text() || "{}")

/** @param {string} method @param {string} path @param {Json | undefined} body @param {string} token */
const send = (method, path, body, token) => transfer(method, path, body, token).then(read)

/** @param {string} path @param {Json} body */
export const askSignedOut = (path, body) => send("POST", path, body, "")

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

/** @param {string} method @param {string} path @param {Json | Blob} [content] @param {Options} [options] */
export async function exchange(method, path, content, options) {
  /** @type {unknown} */
  let renewalFailure
  // The token may outlast a renewal that fails.
  if (session.token && Date.now() >= session.renewAt) await renew().catch(error => endOn(renewalFailure = error, 403))
  if (!session.token) throw new Refusal(401, "The session had ended. Try again.")
  try {
    return await transfer(method, path, content, session.token, options)
  } catch (error) {
    if (session.renewAt === Infinity) endOn(error, 401)
    else if (error instanceof Refusal && error.status === 401) await renew().catch(ended => endOn(ended, 403))
    throw error instanceof Refusal && error.status === 401 && renewalFailure || error
  }
}

/** @param {string} method @param {string} path @param {Json | Blob} [content] @param {Options} [options] */
export const ask = (method, path, content, options) => exchange(method, path, content, options).then(read)

/** For `catch`, where a 404 is no failure. @param {any} error */
export function unlessMissing(error) {
  if (error.status !== 404) throw error
  return undefined
}

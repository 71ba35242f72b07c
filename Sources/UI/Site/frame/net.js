// One request to one node, and what can go wrong with it.
import {failureDetails} from "./retry.js"

const MAX_WAIT_SECONDS = 2

/** This page's node first. */
export const nodes = [...new Set([location.origin, ...document.querySelector("meta[name=nodes]").content.split(" ").filter(Boolean)])]

/** The edge caches that this page may fetch media from. */
export const edges = document.querySelector("meta[name=edges]").content.split(" ").filter(Boolean)

/** A problem document (RFC 9457), or a failure of this side's under a name of its own. */
export class Problem extends Error {
  constructor(kind, members = {}) {
    super(kind)
    Object.assign(this, {status: 0}, members, {kind})
  }

  static async of(answer) {
    const members = await answer.json().catch(() => ({}))
    const kind = members.type?.split(":").pop() ?? "network"
    return new Problem(kind, {...members, ...failureDetails(answer), status: answer.status})
  }

  /** Whether another node, or another moment, may do better. */
  get isPassing() { return ["network", "rate"].includes(this.kind) || this.status >= 500 || this.status === 421 }

  // A viewer is shown the error instead of waiting for longer.
  get isLasting() { return this.retryAfter > MAX_WAIT_SECONDS }
}

/** Gives `{value, isStale}`: the answer's JSON, and whether a single replica was left to ask. Throws a `Problem`. */
export async function send(origin, method, path, options = {}) {
  const {body, headers, seconds = 8} = options
  let answer, value
  try {
    answer = await fetch(`${origin}/api/v1${path}`, {
      method, body: body && JSON.stringify(body), headers: {...headers, ...body && {"Content-Type": "application/json"}},
      signal: AbortSignal.timeout(seconds * 1000), keepalive: method !== "GET",
    })
    // A proxy's maintenance page may have the status 200.
    if (answer.ok) value = JSON.parse(await answer.text() || "{}")
  } catch {
    throw new Problem("network")
  }
  if (!answer.ok) throw await Problem.of(answer)
  return {value, isStale: answer.headers.get("Consistency")?.startsWith("one") || value.is_partial === true}
}

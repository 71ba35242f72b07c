// Fetches media: with the newest pass, from the playback's edge caches, else from whichever node answers.
import {pause} from "../frame/dom.js"
import {Problem, edges, nodes} from "../frame/net.js"
import {backOff} from "../frame/retry.js"

/** A node that sends nothing for so long is left, and the next gets twice as long; a licence server four times. */
const SILENCE_MILLISECONDS = 2500, MAX_TRIES = 5
/** An edge that has failed is left alone for so long, whatever the steering manifest says. */
const EDGE_REST_MILLISECONDS = 30_000

export class Link {
  #failedAt = new Map()

  /** `renew` gets a new pass; it is called where the last one has ended. */
  constructor(manifest, renew) {
    const first = new URL(manifest.manifests.dash)
    // Holders first. Any other node fetches what it lacks.
    this.nodes = [...new Set([first.origin, ...manifest.other_origins, ...nodes])].filter(origin => nodes.includes(origin))
    this.edges = (manifest.edges ?? []).filter(edge => edges.includes(edge.origin))
    // A CDN comes before the nodes.
    this.cdn = edges.filter(origin => origin === first.origin)
    this.origins = [...this.edges.map(edge => edge.origin), ...this.cdn, ...this.nodes]
    this.pass = first.pathname.split("/")[2]
    this.renew = renew
  }

  /** Follows the steering manifest until the signal ends it. Without an answer the order stays. */
  async steer(signal) {
    for (let seconds = 1, turn = 0; this.edges.length && !signal.aborted;) {
      await pause(seconds * 1000, signal)
      try {
        const url = `${this.nodes[turn % this.nodes.length]}/api/v1/steering?edges=${this.edges.map(edge => edge.id)}`
        const steering = await (await fetch(url, {signal: AbortSignal.any([signal, AbortSignal.timeout(SILENCE_MILLISECONDS)])})).json()
        const isRested = ({origin}) => !(performance.now() - this.#failedAt.get(origin) < EDGE_REST_MILLISECONDS)
        const chosen = steering["PATHWAY-PRIORITY"].flatMap(id => this.edges.filter(edge => edge.id === id && isRested(edge)))
        this.origins = [...new Set([...chosen.map(edge => edge.origin), ...this.origins.filter(origin => [...this.cdn, ...nodes].includes(origin)), ...this.origins])]
        seconds = steering.TTL
      } catch {
        await backOff(++turn, null, signal)
      }
    }
  }

  /** An address of media as it is good now. */
  address(url, origin = this.origins[0]) {
    const {pathname, search} = new URL(url)
    return `${origin}/media/${this.pass}/${pathname.split("/").slice(3).join("/")}${search}`
  }

  async text(url, signal) { return new TextDecoder().decode(await this.bytes(url, {signal})) }

  /** Null if the CDN fails. It is then left alone for a while. */
  async #fromCDN({cdnURL, range, signal, progress}) {
    const {origin} = new URL(cdnURL)
    if (!edges.includes(origin) || performance.now() - this.#failedAt.get(origin) < EDGE_REST_MILLISECONDS) return null
    try {
      return await read(cdnURL, {length: range && range[1] - range[0] + 1, signal, progress}, SILENCE_MILLISECONDS)
    } catch {
      signal.throwIfAborted()
      this.#failedAt.set(origin, performance.now())
      return null
    }
  }

  /**
   * `range` is `[first, last]`; a `body` is posted; a `cdnURL` has just these bytes, and is tried first. `progress` is
   * told the count of bytes so far, and gets them too if the response announces the right length. Throws a `Problem`,
   * or the signal's reason.
   */
  async bytes(url, options) {
    const cached = options.cdnURL && await this.#fromCDN(options)
    if (cached) return cached
    // The CDN is used again once it has rested.
    const [cdn] = this.cdn
    if (nodes.includes(this.origins[0]) && performance.now() - this.#failedAt.get(cdn) > EDGE_REST_MILLISECONDS) {
      this.origins = [...new Set([cdn, ...this.origins])]
    }
    // Only nodes give out licences and certificates.
    const usable = () => this.origins.filter(origin => !(options.body || options.needsNode) || nodes.includes(origin))
    const spare = usable().filter(origin => !nodes.includes(origin)).length
    for (let tries = 0; ; tries++) {
      const [origin] = usable(), isEdge = !nodes.includes(origin), late = Math.max(0, tries - spare)
      try {
        return await read(this.address(url, origin), options, SILENCE_MILLISECONDS << Math.min(late + (options.body ? 2 : 0), 2))
      } catch (error) {
        options.signal.throwIfAborted()
        let problem = error instanceof Problem ? error : new Problem("network")
        if (problem.kind === "address-ended") problem = await this.renew().then(() => null, failure => failure)
        if (late + 1 >= MAX_TRIES) throw problem ?? error
        if (problem && !problem.isPassing && problem.status !== 404 && !(isEdge && problem === error)) throw problem
        if (problem && origin === usable()[0]) {
          this.origins = [...this.origins.filter(other => other !== origin), origin]
          this.#failedAt.set(origin, performance.now())
        }
        if (tries + 1 >= spare + Math.min(this.nodes.length, 3)) await backOff(late + 1, problem, options.signal)
      }
    }
  }
}

async function read(url, {range, length, body, signal, progress}, silence) {
  const request = new AbortController(), pieces = []
  const wanted = range ? range[1] - range[0] + 1 : length ?? Infinity
  const whole = wanted === Infinity ? null : new Uint8Array(wanted)
  let timer, count = 0
  const heard = () => {
    clearTimeout(timer)
    timer = setTimeout(() => request.abort(), silence)
  }
  try {
    heard()
    progress?.(0)
    const answer = await fetch(url, {
      method: body ? "POST" : "GET", body, headers: range && {Range: `bytes=${range.join("-")}`}, cache: "no-store",
      signal: AbortSignal.any([signal, request.signal]),
    })
    if (!answer.ok) throw await Problem.of(answer)
    const isAsWanted = Number(answer.headers.get("Content-Length")) === wanted
    for (let reader = answer.body.getReader(), piece; (piece = (await reader.read()).value);) {
      heard()
      count += piece.length
      if (count > wanted) break
      if (whole) whole.set(piece, count - piece.length)
      else pieces.push(piece)
      progress?.(count, isAsWanted ? whole.subarray(0, count) : undefined)
    }
    // A cache has a cut copy, or ignores the range and sends the whole file.
    if (wanted !== Infinity && count !== wanted) {
      request.abort()
      throw new Problem("network")
    }
  } finally {
    clearTimeout(timer)
  }
  if (whole) return whole
  const joined = new Uint8Array(count)
  pieces.reduce((at, piece) => (joined.set(piece, at), at + piece.length), 0)
  return joined
}

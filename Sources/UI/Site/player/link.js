// Fetches media: with the newest pass, from the playback's edge caches, else from whichever node answers.
import {Problem, edges, nodes} from "../frame/net.js"
import {backOff} from "../frame/retry.js"
import {Provenance, mustComeFromNode} from "./damage.js"
import {SourceTrial} from "./source-trial.js"
import {Steering} from "./steering.js"

/** A node that sends nothing for so long is left, and the next gets twice as long; a licence server four times. */
const SILENCE_MILLISECONDS = 2500, MAX_TRIES = 5
/** An edge that has failed is left alone for so long, whatever the steering manifest says. */
const EDGE_REST_MILLISECONDS = 30_000
const MAX_SAMPLE_MILLISECONDS = 10_000

const size = ({range}) => range ? range[1] - range[0] + 1 : 0

export class Link {
  /** By origin, until when it is left alone. */
  #rests = new Map()
  /** The edges that come before the nodes, in the order of the steering manifest. */
  #preferred
  /** The origin of the tracks' `cdnURL`. */
  #segmentCDN
  #lastOrigin
  /** The largest request so far. */
  #sample = {}
  #provenance = new Provenance()
  #trial

  /** `renew` gets a new pass; it is called where the last one has ended. */
  constructor(manifest, renew) {
    const first = new URL(manifest.manifests.dash)
    // Holders first. Any other node fetches what it lacks.
    this.nodes = [...new Set([first.origin, ...manifest.other_origins, ...nodes])].filter(origin => nodes.includes(origin))
    this.edges = this.#preferred = (manifest.edges ?? []).filter(edge => edges.includes(edge.origin))
    // A CDN comes before the nodes.
    this.cdn = edges.filter(origin => origin === first.origin)
    this.origins = [...this.edges.map(edge => edge.origin), ...this.cdn, ...this.nodes]
    this.pass = first.pathname.split("/")[2]
    this.renew = renew
    this.steering = new Steering(this, first.searchParams.get("viewer"))
    this.#trial = new SourceTrial(manifest.available_tracks?.video.map(track => track.bitrate) ?? [], {
      after: origin => this.#sourceOf(origin) && (this.#readyEdges.some(other => other !== origin) ? "cache" : "node"),
      rest: (origin, milliseconds) => this.#rest(origin, milliseconds),
      report: (origin, finding, kbps) => this.steering.report(this.#sourceOf(origin), finding, {kbps: Math.round(kbps)}),
    })
  }

  /** The ID by which the nodes know a cache. */
  #sourceOf(origin) { return origin === this.#segmentCDN ? "cdn" : this.edges.find(edge => edge.origin === origin)?.id }

  #isResting(origin) { return performance.now() < this.#rests.get(origin) }

  get #readyEdges() { return this.#preferred.map(edge => edge.origin).filter(origin => !this.#isResting(origin)) }

  #rest(origin, milliseconds) {
    this.#rests.set(origin, performance.now() + milliseconds)
    this.#reorder()
  }

  #reorder() {
    const central = this.origins.filter(origin => [...this.cdn, ...nodes].includes(origin))
    this.origins = [...new Set([...this.#readyEdges, ...central, ...this.origins])]
  }

  /** Takes the IDs of a steering manifest. */
  prefer(ids) {
    this.#preferred = ids.slice(0, ids.indexOf("origin")).flatMap(id => this.edges.filter(edge => edge.id === id))
    this.#reorder()
  }

  /** The cache that has served since the last call, unless it is in doubt; and its latest throughput. */
  takeContentSource() {
    const origin = this.#lastOrigin
    this.#lastOrigin = undefined
    return {source: origin && !this.#trial.isUndecided ? this.#sourceOf(origin) : undefined, kbps: this.#trial.latestKbps}
  }

  /** Fetches a segment once more from an edge that is not in use, and drops it. */
  async sample(origin, signal) {
    const {url, range} = this.#sample, {topKbps, lineKbps} = this.#trial
    if (!url) return undefined
    const began = performance.now()
    const limit = AbortSignal.any([signal, AbortSignal.timeout(MAX_SAMPLE_MILLISECONDS)])
    const bytes = await read(this.address(url, origin), {range, signal: limit}, SILENCE_MILLISECONDS).catch(() => [])
    const kbps = 8 * bytes.length / Math.max(1, performance.now() - began)
    return {kbps, isFastEnough: kbps > Math.min(topKbps, lineKbps / 2)}
  }

  /** After a decode error. Returns whether one of these segments came from a cache, so that another try may help. */
  distrust(parts) {
    const cached = this.#provenance.suspect(parts)
    for (const {part, cache} of cached) this.#reportIfDamaged(part, cache).catch(() => {})
    return cached.length > 0
  }

  async #reportIfDamaged({url, range, cdnURL}, cache) {
    const signal = AbortSignal.timeout(6 * MAX_SAMPLE_MILLISECONDS), isAtCDN = cache === this.#segmentCDN
    const address = isAtCDN ? cdnURL : this.address(url, cache)
    const theirs = await read(address, isAtCDN ? {signal} : {range, signal}, SILENCE_MILLISECONDS)
    const own = await read(this.address(url, this.nodes[0]), {range, signal}, SILENCE_MILLISECONDS)
    if (own.every((byte, at) => byte === theirs[at])) return
    const part = new URL(address).pathname.split("/").slice(isAtCDN ? -2 : -1).join("/")
    this.steering.report(this.#sourceOf(cache), "damaged", {part})
  }

  /** An address of media as it is good now. */
  address(url, origin = this.origins[0]) {
    const {pathname, search} = new URL(url)
    return `${origin}/media/${this.pass}/${pathname.split("/").slice(3).join("/")}${search}`
  }

  async text(url, signal) { return new TextDecoder().decode(await this.bytes(url, {signal})) }

  /** Measures the requests for segments. One that is ended because its origin is too slow gives null. */
  async #read(address, part, options, silence) {
    if (!part.range) return read(address, options, silence)
    const {origin} = new URL(address)
    this.#lastOrigin = origin
    this.#provenance.note(part, nodes.includes(origin) ? undefined : origin)
    if (size(part) > size(this.#sample)) this.#sample = part
    let leaving
    try {
      return await this.#trial.measure(origin, (signal, count) => {
        const progress = (bytes, arrived) => {
          count(bytes)
          options.progress?.(bytes, arrived)
        }
        leaving = signal
        return read(address, {...options, progress, signal: AbortSignal.any([options.signal, signal])}, silence)
      })
    } catch (error) {
      options.signal.throwIfAborted()
      if (leaving.aborted) return null
      if (error.kind !== "address-ended") this.#trial.noteFailure(origin)
      throw error
    }
  }

  /** Null if the CDN fails. It is then left alone for a while. */
  async #fromCDN(part, {signal, progress}) {
    const {origin} = new URL(part.cdnURL)
    if (!edges.includes(origin) || this.#isResting(origin)) return null
    this.#segmentCDN = origin
    try {
      return await this.#read(part.cdnURL, part, {length: size(part) || undefined, signal, progress}, SILENCE_MILLISECONDS)
    } catch {
      signal.throwIfAborted()
      this.#rest(origin, EDGE_REST_MILLISECONDS)
      return null
    }
  }

  /**
   * `range` is `[first, last]`; a `body` is posted; a `cdnURL` has just these bytes, and is tried first. `progress` is
   * told the count of bytes so far, and gets them too if the response announces the right length. Throws a `Problem`,
   * or the signal's reason.
   */
  async bytes(url, options) {
    const part = {url, range: options.range, cdnURL: options.cdnURL}
    // Only nodes give out licences and certificates.
    const needsNode = options.body || options.needsNode || mustComeFromNode(part)
    const cached = part.cdnURL && !needsNode && await this.#fromCDN(part, options)
    if (cached) return cached
    // The CDN is used again once it has rested.
    const [cdn] = this.cdn
    if (nodes.includes(this.origins[0]) && this.#rests.has(cdn) && !this.#isResting(cdn)) {
      this.origins = [...new Set([cdn, ...this.origins])]
    }
    const usable = () => this.origins.filter(origin => !needsNode || nodes.includes(origin))
    const spare = usable().filter(origin => !nodes.includes(origin)).length
    for (let tries = 0; ; tries++) {
      const [origin] = usable(), isEdge = !nodes.includes(origin), late = Math.max(0, tries - spare)
      try {
        const silence = SILENCE_MILLISECONDS << Math.min(late + (options.body ? 2 : 0), 2)
        const bytes = await this.#read(this.address(url, origin), part, options, silence)
        if (bytes) return bytes
      } catch (error) {
        options.signal.throwIfAborted()
        let problem = error instanceof Problem ? error : new Problem("network")
        if (problem.kind === "address-ended") problem = await this.renew().then(() => null, failure => failure)
        if (late + 1 >= MAX_TRIES) throw problem ?? error
        if (problem && !problem.isPassing && problem.status !== 404 && !(isEdge && problem === error)) throw problem
        if (problem && origin === usable()[0]) {
          this.origins = [...this.origins.filter(other => other !== origin), origin]
          this.#rest(origin, EDGE_REST_MILLISECONDS)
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

// @ts-check
// Leaves a cache that cannot keep up. Low throughput may be the cache's fault or the line's, so the next source is
// measured too. Stock players get the same from Sources/Services/Streaming/Placement/PlayerTrial.swift.

/**
 * @typedef {object} Sources
 * @property {(origin: string) => "cache" | "node" | undefined} after What would serve instead; undefined for a node.
 * @property {(origin: string, milliseconds: number) => void} rest
 * @property {(origin: string, finding: string, kbps: number) => void} report
 */

/** A verdict needs so much time with a request open. */
const WINDOW_MILLISECONDS = 2000
const CHECK_MILLISECONDS = 250
/** A stream that starts below this is tried elsewhere. */
const DOUBTFUL_KBPS = 2000
/** The nodes could not take all viewers with modest lines at a premiere. */
const NODE_KBPS = 1000
const TRIAL_MILLISECONDS = 30_000
const SLOW_MILLISECONDS = 300_000

/** The throughput of all of one origin's requests together. */
class Meter {
  bytes = 0
  /** @type {Set<AbortController>} */
  open = new Set()
  #milliseconds = 0
  #countedAt = 0

  /** With a request open. */
  get milliseconds() {
    if (this.open.size) this.#milliseconds += performance.now() - this.#countedAt
    this.#countedAt = performance.now()
    return this.#milliseconds
  }

  /** Undefined until a window is complete. The next one begins then. */
  takeKbps() {
    const {milliseconds, bytes} = this
    if (milliseconds < WINDOW_MILLISECONDS) return undefined
    this.#milliseconds = this.bytes = 0
    return 8 * bytes / milliseconds
  }
}

export class SourceTrial {
  /** The best throughput since the last trial. */
  lineKbps = 0
  latestKbps = 0
  #isLineKnown = false
  /** By origin, with their throughput. @type {Map<string, number>} */
  #suspects = new Map()
  /** @type {Map<string, Meter>} */
  #meters = new Map()

  /** @param {number[]} bitrates Of the video renditions, in kbit/s. @param {Sources} sources */
  constructor(bitrates, sources) {
    this.lowestKbps = bitrates.length ? Math.min(...bitrates) : 0
    this.topKbps = Math.max(0, ...bitrates)
    this.sources = sources
  }

  get isUndecided() {
    return this.#suspects.size > 0
  }

  /**
   * @template {{length: number}} T
   * @param {string} origin
   * @param {(signal: AbortSignal, count: (bytes: number) => void) => Promise<T>} transfer The signal ends it if the
   *   origin is left before it is complete.
   */
  async measure(origin, transfer) {
    const meter = this.#meters.get(origin) ?? new Meter()
    const request = new AbortController()
    const began = performance.now()
    const check = () => this.#judge(origin, meter)
    const timer = setInterval(check, CHECK_MILLISECONDS)
    let counted = 0
    this.#meters.set(origin, meter)
    check()
    meter.open.add(request)
    try {
      const result = await transfer(request.signal, bytes => {
        meter.bytes += Math.max(0, bytes - counted)
        counted = bytes
      })
      this.#noteSpeed(origin, 8 * result.length / Math.max(1, performance.now() - began))
      return result
    } finally {
      clearInterval(timer)
      check()
      meter.open.delete(request)
    }
  }

  /** It has refused a request, or not answered. @param {string} origin */
  noteFailure(origin) {
    // Where a node fails too, the line may be down.
    if (!this.sources.after(origin)) this.#suspects.clear()
    else if (!this.#suspects.has(origin)) this.#suspects.set(origin, 0)
  }

  /** @param {string} origin @param {number} kbps */
  #noteSpeed(origin, kbps) {
    if (this.#suspects.has(origin)) return
    this.latestKbps = kbps
    if (this.isUndecided && kbps > 0 && kbps >= 2 * Math.max(...this.#suspects.values())) {
      for (const [suspect, its] of this.#suspects) {
        if (its) this.sources.rest(suspect, SLOW_MILLISECONDS)
        this.sources.report(suspect, "slow", its)
      }
      this.#suspects.clear()
      this.lineKbps = 0
    }
    this.lineKbps = Math.max(this.lineKbps, kbps)
  }

  /** @param {string} origin @param {Meter} meter */
  #judge(origin, meter) {
    const kbps = meter.takeKbps()
    if (kbps === undefined) return
    this.#noteSpeed(origin, kbps)
    if (!this.#suspects.has(origin)) {
      if (!this.isUndecided && !this.#isDoubtful(kbps)) return
      const next = this.sources.after(origin)
      if (!next || (next === "node" && kbps >= Math.max(NODE_KBPS, this.lowestKbps))) return this.#blameLine(kbps)
      this.#suspects.set(origin, kbps)
      this.sources.rest(origin, TRIAL_MILLISECONDS)
    }
    if (kbps < this.lowestKbps) for (const request of meter.open) request.abort()
  }

  /** @param {number} kbps */
  #isDoubtful(kbps) {
    return kbps < this.topKbps && ((!this.#isLineKnown && kbps < DOUBTFUL_KBPS) || 3 * kbps < this.lineKbps)
  }

  /** @param {number} kbps */
  #blameLine(kbps) {
    for (const [suspect, its] of this.#suspects) if (its) this.sources.rest(suspect, 0)
    this.lineKbps = Math.max(kbps, ...this.#suspects.values())
    this.#isLineKnown = true
    this.#suspects.clear()
  }
}

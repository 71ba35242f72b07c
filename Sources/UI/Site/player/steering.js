// @ts-check
// A playback's talk with the nodes about its sources: it follows their order, tells what it has found, and tries for
// them an edge that its network has left.
import {every, pause} from "../frame/dom.js"
import {edges, send} from "../frame/net.js"
import {backOff} from "../frame/retry.js"

const TIMEOUT_MILLISECONDS = 2500
/** As `SourceJudge` expects. */
const CONTENT_MILLISECONDS = 30_000
const TRIAL_INTERVAL_MILLISECONDS = 60_000

export class Steering {
  #triedAt = -Infinity

  /** @param {import("./link.js").Link} link @param {string | null} viewer The manifest's token. */
  constructor(link, viewer) {
    this.link = link
    this.viewer = viewer
  }

  /** @param {string | undefined} source @param {string} finding @param {object} [more] */
  report(source, finding, more) {
    if (!source || !this.viewer) return
    const body = {viewer: this.viewer, source, finding, ...more}
    send(this.link.nodes[0], "POST", "/steering/reports", {body}).catch(() => {})
  }

  /**
   * Until the signal ends it. Without an answer the order stays.
   * @param {AbortSignal} signal @param {() => boolean} isBufferFull
   */
  async follow(signal, isBufferFull) {
    const {link} = this
    every(CONTENT_MILLISECONDS, signal, () => {
      const {source, kbps} = link.takeContentSource()
      this.report(source, "content", {kbps: Math.round(kbps)})
    })
    const ids = link.edges.map((/** @type {{id: string}} */ edge) => edge.id)
    for (let seconds = 1, turn = 0; ids.length && !signal.aborted;) {
      await pause(seconds * 1000, signal)
      try {
        const url = `${link.nodes[turn % link.nodes.length]}/api/v1/steering?edges=${ids}`
        const response = await fetch(url, {signal: AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MILLISECONDS)])})
        const steering = await response.json()
        link.prefer(steering["PATHWAY-PRIORITY"])
        seconds = steering.TTL
        if (steering["MARQUEE-TRIAL"] && isBufferFull()) this.#try(steering["MARQUEE-TRIAL"], signal)
      } catch {
        await backOff(++turn, null, signal)
      }
    }
  }

  /** @param {{id: string, origin: string}} edge @param {AbortSignal} signal */
  async #try({id, origin}, signal) {
    if (!edges.includes(origin) || performance.now() - this.#triedAt < TRIAL_INTERVAL_MILLISECONDS) return
    this.#triedAt = performance.now()
    const result = await this.link.sample(origin, signal)
    if (!result || signal.aborted) return
    this.report(id, result.isFastEnough ? "recovered" : "slow", {kbps: Math.round(result.kbps)})
  }
}

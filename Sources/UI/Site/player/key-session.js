// @ts-check
// Keeps a title's keys usable. Browsers close a key session when a laptop wakes or changes its monitor, and licences
// expire. Each time, a new session gets a new licence.
import {Problem} from "../frame/net.js"
import {backOff} from "../frame/retry.js"

/** So many new licences in a row may fail to help. */
const MAX_RENEWALS = 3
/** A licence has helped if it lasted this long, or if this much was played with it. */
const LASTING_MILLISECONDS = 10_000
const PLAYED_SECONDS = 1
/** The element's report of a missing key may be older than a licence that has just come. */
const SETTLING_MILLISECONDS = 1000
/** The error code of each key status that a new licence may cure. @type {Record<string, string>} */
const UNUSABLE = {
  "expired": "key-expired", "released": "key-lost", "internal-error": "key-error",
  "output-restricted": "output-restricted",
}

/** @param {unknown} error */
export const refused = error => error instanceof Problem ? error : new Problem("drm")

export class KeySession {
  /** Undefined between a loss and the next session. @type {MediaKeySession | undefined} */
  #current
  /** When and where the current session got its licence. @type {{at: number, position: number} | undefined} */
  #licensed
  #renewals = 0
  /** @type {Set<MediaKeySession>} */
  #open = new Set()
  /** @type {(statuses: MediaKeyStatusMap) => void} */
  #noteKeys = () => {}
  /** The keys of its first licence. @type {Promise<MediaKeyStatusMap>} */
  firstKeys = new Promise(resolve => this.#noteKeys = resolve)

  /**
   * @param {{video: HTMLVideoElement, signal: AbortSignal, fail: (problem: unknown) => void}} engine
   * @param {{type: string, data: BufferSource}} initData
   * @param {(message: ArrayBuffer) => Promise<BufferSource>} exchange Asks the licence server.
   */
  constructor({video, signal, fail}, initData, exchange) {
    this.video = video
    this.signal = signal
    this.fail = fail
    this.initData = initData
    this.exchange = exchange
    signal.addEventListener("abort", () => this.#closeAll())
    video.addEventListener("waitingforkey", () => {
      const isSettled = this.#licensed && performance.now() - this.#licensed.at > SETTLING_MILLISECONDS
      if (isSettled && this.#current) this.#renew(this.#current, "key-missing")
    }, {signal})
  }

  /** Returns once the licence is asked for. */
  async open() {
    this.signal.throwIfAborted()
    const session = /** @type {MediaKeys} */ (this.video.mediaKeys).createSession()
    this.#current = session
    this.#open.add(session)
    session.onmessage = ({message}) => this.#answer(session, message).catch(error => {
      // The browser may have closed the session meanwhile.
      if (session === this.#current) this.fail(refused(error))
    })
    session.onkeystatuseschange = () => {
      const statuses = [...session.keyStatuses.values()]
      if (statuses.length) this.#noteKeys(session.keyStatuses)
      if (statuses.length && statuses.every(status => status in UNUSABLE)) this.#renew(session, UNUSABLE[statuses[0]])
    }
    session.closed.then(() => this.#renew(session, "key-lost"))
    await session.generateRequest(this.initData.type, this.initData.data)
  }

  /** @param {MediaKeySession} session @param {ArrayBuffer} message */
  async #answer(session, message) {
    await session.update(await this.exchange(message))
    if (session !== this.#current) return
    this.#licensed = {at: performance.now(), position: this.video.currentTime}
    this.#closeAll(session)
  }

  /** @param {MediaKeySession} session @param {string} code */
  async #renew(session, code) {
    if (session !== this.#current || this.signal.aborted) return
    if (this.#hasHelped) this.#renewals = 0
    this.#current = undefined
    this.#licensed = undefined
    if (this.#renewals === MAX_RENEWALS) return this.fail(new Problem(code))
    if (this.#renewals++) await backOff(this.#renewals, null, this.signal)
    await this.open().catch(() => this.fail(new Problem(code)))
  }

  get #hasHelped() {
    if (!this.#licensed) return false
    const {at, position} = this.#licensed
    return performance.now() - at > LASTING_MILLISECONDS || this.video.currentTime - position > PLAYED_SECONDS
  }

  /** @param {MediaKeySession} [spared] */
  #closeAll(spared) {
    for (const session of this.#open) {
      if (session !== spared && this.#open.delete(session)) session.close().catch(() => {})
    }
  }
}

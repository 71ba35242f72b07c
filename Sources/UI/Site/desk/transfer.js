// @ts-check
// Uploads a source in parts, and starts its encode. After a failure it goes on from what the nodes have. The browser
// remembers the upload's ID, so the same file also resumes after the page was closed.
import {kept} from "../frame/dom.js"
import {backOff} from "../frame/retry.js"
import {ask, Refusal, session, unlessMissing} from "../staff/api.js"
import {path, uuid} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */
/** @typedef {{videoID: string, seriesID?: string, name: string, replaces: boolean, recipe: Json}} BasicOrder */
/** @typedef {BasicOrder & {publish?: true}} Order */
/** @typedef {{file: File, track?: string}} Sidecar Subtitles, or without a track the thumbnail. */

const PART_BYTES = 8 << 20
/** A node keeps what has arrived by then. */
const PART_SECONDS = 60
/** A node that has restarted may read the whole file. */
const END_SECONDS = 900
const MAX_FAILURES = 20

export class Transfer {
  /** @type {"new" | "uploading" | "stopped" | "done"} */
  state = "new"
  sentBytes = 0
  /** Why it waits or has stopped. */
  problem = ""
  /** @type {Json | undefined} */
  job
  /** Why sidecars were refused. @type {string[]} */
  refusals = []
  /** When its first run is done or has stopped. */
  ended = Promise.resolve()
  onChange = () => {}
  #run = new AbortController()

  /** @param {File} file @param {Sidecar[]} sidecars */
  constructor(file, sidecars = []) {
    this.sidecars = sidecars
    this.file = file
    this.key = `upload ${session.name} ${file.size} ${file.lastModified} ${file.name}`
    /** @type {{id: string, jobKey: string, order?: Order}} */
    this.record = kept.get(this.key) ?? {id: uuid(), jobKey: uuid()}
  }

  /**
   * A new title is made a draft first, so that its encode publishes it only if the order says so.
   * @param {Order} order @param {Promise<void>} [turn] What it waits for.
   */
  async begin(order, turn) {
    const {videoID, name} = order
    const exists = order.seriesID
      ?? await ask("GET", path`/api/v1/catalog/${videoID}/checklist?plan=basic`).catch(unlessMissing)
      ?? await ask("GET", path`/api/v1/videos/${videoID}/encoding`).catch(unlessMissing)
    if (exists && !order.replaces && videoID !== this.record.order?.videoID) {
      throw new Refusal(409, "A title has this ID. Choose another, or tick the box to give it this video.", "/id")
    }
    if (!exists) {
      await ask("PUT", path`/api/v1/catalog/${videoID}`, {title: name, state: "draft"},
        {headers: {"If-None-Match": "*"}})
    }
    const isSame = JSON.stringify(order) === JSON.stringify(this.record.order)
    this.record = {...this.record, order, jobKey: isSame ? this.record.jobKey : uuid()}
    kept.set(this.key, this.record)
    this.ended = this.resume(turn)
  }

  stop() {
    this.#run.abort()
    this.#set("stopped", "")
  }

  /** @param {Promise<void>} [turn] */
  async resume(turn) {
    this.#run = new AbortController()
    const {signal} = this.#run
    this.#set("uploading", "")
    await turn
    for (let failures = 0; !signal.aborted;) {
      const before = this.sentBytes
      try {
        return await this.#send(signal)
      } catch (error) {
        if (signal.aborted) return
        const {status, message, pointer} = /** @type {Refusal} */ (error)
        failures = this.sentBytes > before ? 1 : failures + 1
        const isTemporary = [0, 429, 502, 503, 504].includes(status) || (status === 409 && pointer === "/offset")
        if (!isTemporary || failures > MAX_FAILURES) return this.#set("stopped", message)
        this.#set("uploading", `${message} Trying again…`)
        await backOff(failures, error, signal)
      }
    }
  }

  /** @param {AbortSignal} signal */
  async #send(signal) {
    const {file, record: {id, jobKey, order}} = this
    const route = `/api/v1/uploads/${id}`
    await file.slice(0, 1).arrayBuffer().catch(() => {
      throw new Refusal(400, "The file cannot be read. It may be a folder, or have been moved or changed.")
    })
    await this.#sendSidecars(order?.videoID ?? "")
    const start = `${route}/bytes?size_bytes=${file.size}`
    this.sentBytes = (await ask("GET", start, undefined, {signal, seconds: END_SECONDS})).offset
    while (this.sentBytes < file.size) {
      signal.throwIfAborted()
      this.#set("uploading", "")
      const part = file.slice(this.sentBytes, this.sentBytes + PART_BYTES)
      const options = {signal, seconds: PART_SECONDS}
      this.sentBytes = (await ask("PUT", `${route}/bytes?offset=${this.sentBytes}`, part, options)).offset
    }
    this.onChange()
    await ask("PUT", `${route}/checksum`, {size_bytes: file.size}, {signal, seconds: END_SECONDS})
    const request = {...order?.recipe, video_id: order?.videoID, upload_id: id, publish: order?.publish}
    this.job = await ask("POST", "/api/v1/encodes", request, {headers: {"Idempotency-Key": jobKey}, seconds: 20})
    kept.remove(this.key)
    this.#set("done", "")
  }

  /** One that is refused does not hold the video back. @param {string} id */
  async #sendSidecars(id) {
    for (; this.sidecars.length; this.sidecars = this.sidecars.slice(1)) {
      const {file, track} = this.sidecars[0]
      const route = track ? path`/api/v1/videos/${id}/subtitles/${track}?publish=next_encode`
        : path`/api/v1/catalog/${id}/artwork/thumbnail`
      await ask("PUT", route, file, {seconds: PART_SECONDS}).catch(error => {
        if (![400, 413, 415, 422].includes(error.status)) throw error
        this.refusals.push(`${file.name} is left out: ${error.message}`)
      })
    }
  }

  /** @param {Transfer["state"]} state @param {string} problem */
  #set(state, problem) {
    this.state = state
    this.problem = problem
    this.onChange()
  }
}

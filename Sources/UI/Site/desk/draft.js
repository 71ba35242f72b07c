// @ts-check
// A title with an editor's unsaved changes. The browser keeps them until they are saved, so that neither a sign-out
// nor a node's death loses any. Saving sends only the changed fields on top of the newest version, so two editors
// conflict only over the same field.
import {kept} from "../frame/dom.js"
import {exchange, read, Refusal, session, unlessMissing} from "../staff/api.js"
import {path} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

const MAX_TRIES = 3

/** @param {unknown} value */
const text = value => JSON.stringify(value ?? null)

export class Conflict extends Error {
  /** @param {string[]} fields */
  constructor(fields) {
    super("Another editor has changed the same fields.")
    this.fields = fields
  }
}

export class Draft {
  /** As the node has it. @type {Json} */
  saved = {}
  /** Empty for a title that does not exist yet. */
  version = ""
  /** By field: the editor's value, and the one that it replaces. @type {Record<string, {mine: any, base: any}>} */
  edits = {}
  onChange = () => {}

  /** @param {string} id */
  constructor(id) {
    this.id = id
    this.key = `draft ${session.name} ${id}`
  }

  /** With the changes that this browser has kept. @param {string} id */
  static async open(id) {
    const draft = new Draft(id)
    draft.edits = kept.get(draft.key) ?? {}
    await draft.load()
    return draft
  }

  /** Saves some fields of a title, and leaves the kept changes alone. @param {string} id @param {Json} fields */
  static async change(id, fields) {
    await new Draft(id).#write(fields, {mustExist: true})
  }

  async load() {
    const answer = await exchange("GET", path`/api/v1/catalog/${this.id}`).catch(unlessMissing)
    this.saved = answer ? await read(answer) : {}
    this.version = answer?.headers.get("ETag") ?? ""
  }

  /** @param {string} field */
  get(field) {
    return field in this.edits ? this.edits[field].mine : this.saved[field]
  }

  /** @param {string} field @param {unknown} mine */
  set(field, mine) {
    const base = field in this.edits ? this.edits[field].base : this.saved[field]
    if (text(mine) === text(base)) delete this.edits[field]
    else this.edits[field] = {mine: mine ?? null, base: base ?? null}
    this.#keep()
  }

  /** @param {string[]} fields */
  discard(fields = Object.keys(this.edits)) {
    for (const field of fields) delete this.edits[field]
    this.#keep()
  }

  /** Settles a conflict in this editor's favour. @param {string[]} fields */
  insist(fields) {
    for (const field of fields) this.edits[field].base = this.saved[field] ?? null
    this.#keep()
  }

  /** @param {Json} more Fields that are not kept if this fails. @throws {Conflict} */
  async save(more) {
    const sent = await this.#write(more, {mustExist: false})
    for (const [field, value] of Object.entries(sent)) {
      // What was typed meanwhile stays.
      if (text(this.edits[field]?.mine) === text(value) || field in more) delete this.edits[field]
    }
    this.#keep()
    await this.load()
    this.insist(Object.keys(sent).filter(field => field in this.edits))
  }

  /** @param {Json} more @param {{mustExist: boolean}} options @returns {Promise<Json>} The fields that were sent. */
  async #write(more, {mustExist}) {
    for (let tries = 1; ; tries++) {
      await this.load()
      if (mustExist && !this.version) throw new Refusal(404, "The catalogue has no such title.")
      const edits = Object.entries(this.edits)
      const conflicts = edits.filter(([field, {mine, base}]) =>
        ![mine, base].map(text).includes(text(this.saved[field])))
      if (conflicts.length) throw new Conflict(conflicts.map(([field]) => field))
      const fields = {...Object.fromEntries(edits.map(([field, {mine}]) => [field, mine])), ...more}
      /** @type {Record<string, string>} */
      const headers = this.version ? {"If-Match": this.version} : {"If-None-Match": "*"}
      try {
        await exchange("PUT", path`/api/v1/catalog/${this.id}`, {...this.saved, ...fields}, {headers, seconds: 20})
        return fields
      } catch (error) {
        if (!(error instanceof Refusal) || error.status !== 412 || tries === MAX_TRIES) throw error
      }
    }
  }

  #keep() {
    if (Object.keys(this.edits).length) kept.set(this.key, this.edits)
    else kept.remove(this.key)
    this.onChange()
  }
}

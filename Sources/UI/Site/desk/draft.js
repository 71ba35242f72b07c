// @ts-check
// A title with an editor's unsaved changes. The browser keeps them until they are saved, so that neither a sign-out
// nor a node's death loses any. Saving sends only the changed fields on top of the newest version, so two editors
// conflict only over the same field.
import {kept} from "../frame/dom.js"
import {exchange, read, Refusal, session, unlessMissing} from "../staff/api.js"
import {path} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */
/** @typedef {{title: Json, version: string}} Stored The version is empty for a title that does not exist. */

const MAX_TRIES = 8

/** @param {unknown} value */
const text = value => JSON.stringify(value ?? null)

/** @param {string} id @returns {Promise<Stored>} */
async function fetchTitle(id) {
  const answer = await exchange("GET", path`/api/v1/catalog/${id}`).catch(unlessMissing)
  return {title: answer ? await read(answer) : {}, version: answer?.headers.get("ETag") ?? ""}
}

/** @param {unknown} value */
const isObject = value => typeof value === "object" && value !== null && !Array.isArray(value)

/** The JSON merge patch that turns one value into another. @param {any} old @param {any} wanted @returns {any} */
function mergePatch(old, wanted) {
  if (!isObject(old) || !isObject(wanted)) return wanted ?? null
  return Object.fromEntries(Object.keys({...old, ...wanted}).map(key => [key, mergePatch(old[key], wanted[key])]))
}

/** Changes some fields of a title's newest version. @param {string} id @param {(newest: Stored) => Json} change */
export async function update(id, change) {
  for (let tries = 1; ; tries++) {
    const newest = await fetchTitle(id)
    const changes = Object.entries(change(newest))
    const patch = Object.fromEntries(changes.map(([field, value]) => [field, mergePatch(newest.title[field], value)]))
    /** @type {Record<string, string>} */
    const headers = newest.version ? {"If-Match": newest.version} : {"If-None-Match": "*"}
    try {
      return await exchange(newest.version ? "PATCH" : "PUT", path`/api/v1/catalog/${id}`, patch,
        {headers, seconds: 20})
    } catch (error) {
      if (!(error instanceof Refusal) || error.status !== 412 || tries === MAX_TRIES) throw error
    }
  }
}

export class Conflict extends Error {
  /** @param {Json} theirs Another editor's values, by field. @param {Json} mine */
  constructor(theirs, mine) {
    super("Another editor has changed the same fields.")
    this.theirs = theirs
    this.mine = mine
  }
}

export class Draft {
  /** The version that the editor sees. @type {Json} */
  saved = {}
  version = ""
  /** By field: the editor's value, and the one that it replaces. @type {Record<string, {mine: any, base: any}>} */
  edits = {}
  /** By field, why it cannot be saved. @type {Map<string, string>} */
  faults = new Map()
  onChange = () => {}
  #isSaving = false

  /** @param {string} id */
  constructor(id) {
    this.id = id
    this.key = `draft ${session.name} ${id}`
    this.edits = kept.get(this.key) ?? {}
  }

  /** The form must be drawn again afterwards. */
  async load() {
    const {title, version} = await fetchTitle(this.id)
    this.saved = title
    this.version = version
  }

  /** @param {string} field */
  get(field) {
    return field in this.edits ? this.edits[field].mine : this.saved[field]
  }

  /** @param {string} field @param {unknown} mine */
  set(field, mine) {
    const base = field in this.edits ? this.edits[field].base : this.saved[field]
    // While a save is under way, going back to the old value is a change too.
    if (text(mine) === text(base) && !this.#isSaving) delete this.edits[field]
    else this.edits[field] = {mine: mine ?? null, base: base ?? null}
    this.#keep([field])
  }

  /** @param {string[]} fields */
  discard(fields = [...Object.keys(this.edits), ...this.faults.keys()]) {
    for (const field of fields) {
      delete this.edits[field]
      this.faults.delete(field)
    }
    this.#keep(fields)
  }

  /** Lets this editor's values replace these, by field. @param {Json} theirs */
  overrule(theirs) {
    for (const [field, value] of Object.entries(theirs)) {
      if (field in this.edits) this.edits[field].base = value ?? null
      else this.saved[field] = value
    }
    this.#keep(Object.keys(theirs))
  }

  /**
   * @param {Json} more Fields that are not kept if this fails.
   * @param {string} firstState For a title that does not exist yet.
   * @throws {Conflict}
   */
  async save(more, firstState) {
    for (const [field, fault] of this.faults) throw new Refusal(400, fault, `/${field}`)
    const edits = {...this.edits}
    for (const [field, mine] of Object.entries(more)) edits[field] = {mine, base: this.saved[field]}
    const mine = Object.fromEntries(Object.entries(edits).map(([field, edit]) => [field, edit.mine]))
    this.#isSaving = true
    await update(this.id, ({title, version}) => {
      const changed = Object.keys(edits).filter(field =>
        ![mine[field], edits[field].base].map(text).includes(text(title[field])))
      if (changed.length) throw new Conflict(Object.fromEntries(changed.map(field => [field, title[field]])), mine)
      return version ? mine : {state: firstState, ...mine}
    }).then(() => this.load()).finally(() => this.#isSaving = false)
    // What was typed meanwhile stays.
    const fields = Object.keys(mine).filter(field => field in this.edits)
    this.overrule(Object.fromEntries(fields.map(field => [field, this.saved[field]])))
    this.discard(fields.filter(field => text(this.edits[field].mine) === text(mine[field])))
  }

  /** Only these fields, since another tab may have kept others. @param {string[]} fields */
  #keep(fields) {
    const all = kept.get(this.key) ?? {}
    for (const field of fields) all[field] = this.edits[field]
    if (Object.values(all).some(Boolean)) kept.set(this.key, all)
    else kept.remove(this.key)
    this.onChange()
  }
}

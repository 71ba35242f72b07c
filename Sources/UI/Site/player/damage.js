// @ts-check
// A cache may hold a segment of the right length with wrong bytes. After a decode error, the segments that may have
// caused it come from a node. This outlasts the playback, which must begin again.

/** @typedef {{url: string, range?: number[], cdnURL?: string}} Part */

/** If the error comes again within this time, no cache has caused it. */
const NODES_ONLY_MILLISECONDS = 20_000
/** Both tracks of a full buffer, and what was played before it. */
const MAX_REMEMBERED = 256
/** Two segments of each track. */
const LATEST_COUNT = 4

/** @type {Set<string>} */
const suspects = new Set()
let nodesOnlyUntil = -Infinity

/** @param {Part} part */
const keyOf = ({url, range}) => `${url.split("/").at(-1)} ${range}`

/** @param {Part} part */
export const mustComeFromNode = part => performance.now() < nodesOnlyUntil || suspects.has(keyOf(part))

/** Which cache each of a playback's latest segments came from, wholly or in part. */
export class Provenance {
  /** @type {Map<string, {part: Part, cache: string}>} */
  #caches = new Map()
  #hasSuspected = false

  /**
   * A node may only complete a segment whose first bytes a cache has sent, so its request changes nothing.
   * @param {Part} part @param {string | undefined} cache Its origin; undefined for a node.
   */
  note(part, cache) {
    if (!cache) return
    this.#caches.delete(keyOf(part))
    this.#caches.set(keyOf(part), {part, cache})
    if (this.#caches.size > MAX_REMEMBERED) this.#caches.delete([...this.#caches.keys()][0])
  }

  /**
   * Returns those that came from a cache, each with its origin. If none did, the cause may be a segment that was given
   * up for another rendition, so it is the latest ones.
   * @param {Part[]} parts
   */
  suspect(parts) {
    const named = parts.flatMap(part => this.#caches.get(keyOf(part)) ?? [])
    const latest = this.#hasSuspected ? [] : [...this.#caches.values()].slice(-LATEST_COUNT)
    const cached = (named.length ? named : latest)
      .filter(({part}) => !suspects.has(keyOf(part)) && suspects.add(keyOf(part)))
    this.#hasSuspected = true
    if (cached.length) nodesOnlyUntil = performance.now() + NODES_ONLY_MILLISECONDS
    return cached
  }
}

// @ts-check
// Downloads in IndexedDB: one record for each, and its pieces (segments, subtitles, the poster and the list of tracks).
import {kept} from "../frame/dom.js"

/**
 * @typedef {object} Download
 * @property {string} key The ID of the film or the episode.
 * @property {string} id The API's `download_id`.
 * @property {string} name The title's.
 * @property {any} manifest
 * @property {"loading" | "paused" | "ready" | "expired"} state
 * @property {Record<string, number>} positions Milliseconds, for each profile that has asked for this download.
 * @property {string[]} files The video and audio files. Their names are hashes of their contents.
 * @property {number} storedBytes
 * @property {number} totalBytes
 * @property {number} seconds
 * @property {Uint8Array} [licence] ClearKey's.
 * @property {number} skew How far the server's clock is ahead. The following times are by this device's clock.
 * @property {number} renewedAt
 * @property {number} expiresAt
 * @property {number} checkedAt The latest time at which it was found valid.
 */

const STORES = ["downloads", "pieces"]
const MAX_EVICTED = 100
const otherTabs = new BroadcastChannel("downloads")
/** Fires "change". */
export const changes = new EventTarget()
export const announce = () => changes.dispatchEvent(new Event("change"))
otherTabs.onmessage = announce

/** @type {Promise<IDBDatabase> | undefined} */
let database

/** A browser that has never downloaded anything does not open the database. */
export const usesDownloads = () => kept.get("uses downloads") === true

/** Otherwise the browser may evict downloads. Call it on a click, because some browsers ask the viewer. */
export const requestPersistence = () => navigator.storage?.persist?.().catch(() => {})

export const isPersisted = async () => await navigator.storage?.persisted?.().catch(() => false) ?? false

/** @typedef {{key: string, profile: string}} Evicted */

/** Null if localStorage was cleared since the sign-in. @returns {Evicted[] | null} */
export const evicted = () => kept.get("evicted")

/** @param {Evicted[]} all */
export const setEvicted = all => kept.set("evicted", all.slice(-MAX_EVICTED))

/** @param {string} key */
export const forgetEvicted = key => setEvicted((evicted() ?? []).filter(one => one.key !== key))

/** @template T @param {IDBRequest<T>} request @returns {Promise<T>} */
const resultOf = request => new Promise((resolve, reject) => {
  request.onsuccess = () => resolve(request.result)
  request.onerror = () => reject(request.error)
})

async function open() {
  const request = indexedDB.open("marquee", 1)
  request.onupgradeneeded = () => STORES.forEach(name => request.result.createObjectStore(name))
  try {
    const opened = await resultOf(request)
    opened.onclose = opened.onversionchange = () => {
      opened.close()
      database = undefined
    }
    return opened
  } catch (error) {
    database = undefined
    throw error
  }
}

/** @param {string} name */
const reader = async name => (await (database ??= open())).transaction(name).objectStore(name)

/** @param {(downloads: IDBObjectStore, pieces: IDBObjectStore) => unknown} change One transaction. */
async function write(change) {
  const transaction = (await (database ??= open())).transaction(STORES, "readwrite")
  const committed = new Promise((resolve, reject) => {
    transaction.oncomplete = resolve
    transaction.onabort = () => reject(transaction.error)
  })
  await Promise.all([committed, change(transaction.objectStore("downloads"), transaction.objectStore("pieces"))])
  otherTabs.postMessage(null)
  announce()
}

/** @param {string} key */
const piecesOf = key => IDBKeyRange.bound([key], [key, []])

/** @param {string} url */
export const fileName = url => new URL(url).pathname.replace(/.*\//, "")

/** @param {string} url @param {number[]} [range] */
export const pieceName = (url, range) => `${fileName(url)} ${range?.[0] ?? 0}`

/** @returns {Promise<Download[]>} */
export const readAll = async () => usesDownloads() ? resultOf((await reader("downloads")).getAll()) : []

/** @param {string} key @returns {Promise<Download | undefined>} */
export const read = async key => usesDownloads() ? resultOf((await reader("downloads")).get(key)) : undefined

/** @param {string} key @param {string} name */
export const readPiece = async (key, name) => resultOf((await reader("pieces")).get([key, name]))

/** Does nothing if it exists. @param {Download} download */
export function insert(download) {
  kept.set("uses downloads", true)
  forgetEvicted(download.key)
  return write(async downloads => {
    if (!await resultOf(downloads.count(download.key))) downloads.put(download, download.key)
  })
}

/**
 * Changes a record and adds pieces atomically. Does nothing if the download was removed meanwhile.
 * @param {string} key
 * @param {(download: Download) => Partial<Download>} change
 * @param {{add?: [string, unknown][], dropsPieces?: boolean}} options
 */
export const update = (key, change, {add = [], dropsPieces = false} = {}) => write(async (downloads, pieces) => {
  const download = await resultOf(downloads.get(key))
  if (!download) return
  if (dropsPieces) pieces.delete(piecesOf(key))
  for (const [name, value] of add) pieces.put(value, [key, name])
  downloads.put({...download, ...change(download)}, key)
})

/** @param {string} key */
export const erase = key => write((downloads, pieces) => {
  downloads.delete(key)
  pieces.delete(piecesOf(key))
})

export async function eraseAll() {
  kept.remove("outbox")
  setEvicted([])
  if (!usesDownloads()) return
  await write((...stores) => stores.forEach(store => store.clear()))
  kept.remove("uses downloads")
}

// @ts-check
// Fetches one download: one video rendition, one audio track and all subtitles. It continues where it has stopped.
import {apiNode, path} from "../frame/api.js"
import {Problem} from "../frame/net.js"
import {clearKeyRequest} from "../player/keys.js"
import {Link} from "../player/link.js"
import {firstSound} from "../player/track-choice.js"
import {readIndex, readTracks, segmentRequest} from "../player/tracks.js"
import {fileName, pieceName, read, update} from "./storage.js"

/** @typedef {{range: number[], bytes: number}} Segment */
/** @typedef {{url: string, segments: Segment[], cdnTemplate?: string}} Track */
/** @typedef {{track: Track, first: number, bytes: number, segments: Segment[]}} Batch It is stored in one step. */

const MAX_BATCH_BYTES = 4 << 20
const MAX_BATCH_SEGMENTS = 16
const POSTER_MILLISECONDS = 10_000

/**
 * Returns early if the download is paused or removed.
 * @param {import("./storage.js").Download} download
 * @param {AbortSignal} signal
 */
export async function transfer(download, signal) {
  const {key, manifest} = download
  // The next attempt gets fresh URLs.
  const link = new Link(manifest, () => Promise.reject(new Problem("network")))
  const tracks = await chooseTracks(download, link, signal)
  const media = [...tracks.rungs, ...tracks.sounds]
  const files = media.map(track => fileName(track.url))
  const batches = media.flatMap(batchesOf)
  const totalBytes = batches.reduce((sum, batch) => sum + batch.bytes, 0)
  const isSameEncode = files.join() === download.files.join()
  const storedBytes = isSameEncode ? download.storedBytes : 0
  const licence = manifest.drm
    && await link.bytes(manifest.drm.license_url, {body: clearKeyRequest(tracks.protection), signal})
  /** @type {[string, unknown][]} */
  const extras = [["tracks", tracks], ["poster", await fetchPoster(manifest.video_id)]]
  for (const {url} of tracks.subtitles) extras.push([pieceName(url), await link.bytes(url, {signal})])
  await update(key, () => ({files, storedBytes, totalBytes, licence, seconds: media[0].seconds}),
    {add: extras, dropsPieces: !isSameEncode})

  let reached = 0
  for (const batch of batches) {
    reached += batch.bytes
    if (reached <= storedBytes) continue
    if ((await read(key))?.state !== "loading") return
    const add = await fetchBatch(batch, link, signal)
    // Another tab may have removed the download and begun it anew.
    await update(key, now => now.storedBytes === reached - batch.bytes ? {storedBytes: reached} : {}, {add})
  }
  await update(key, now => now.storedBytes === totalBytes ? {state: "ready"} : {})
}

/** @param {import("./storage.js").Download} download @param {Link} link @param {AbortSignal} signal */
async function chooseTracks({manifest, files}, link, signal) {
  const url = manifest.manifests.dash
  /** @type {{rungs: any[], sounds: any[], subtitles: any[], protection: any}} */
  const all = await readTracks(await link.text(url, signal), url, manifest.drm)
  const isBegun = (/** @type {{url: string}} */ track) => files.includes(fileName(track.url))
  const isPhone = Math.min(screen.width, screen.height) < 600
  const fitting = all.rungs.findLast(one => Math.max(one.width, one.height) <= (isPhone ? 1280 : 1920))
  const rungs = [all.rungs.find(isBegun) ?? fitting ?? all.rungs[0]]
  const sounds = [all.sounds.find(isBegun) ?? firstSound(manifest, all.sounds)].filter(Boolean)
  await Promise.all([...rungs, ...sounds].map(track => readIndex(track, link, signal)))
  return {...all, rungs, sounds}
}

/** @param {Track} track */
function batchesOf(track) {
  /** @type {Batch[]} */
  const batches = []
  for (const [number, segment] of track.segments.entries()) {
    const last = batches.at(-1)
    if (last && last.bytes + segment.bytes <= MAX_BATCH_BYTES && last.segments.length < MAX_BATCH_SEGMENTS) {
      last.segments.push(segment)
      last.bytes += segment.bytes
    } else {
      batches.push({track, first: number, bytes: segment.bytes, segments: [segment]})
    }
  }
  return batches
}

/**
 * One range from the nodes, or one request for each segment from a CDN.
 * @param {Batch} batch @param {Link} link @param {AbortSignal} signal @returns {Promise<[string, unknown][]>}
 */
async function fetchBatch({track, first, bytes, segments}, link, signal) {
  const {url} = track
  if (track.cdnTemplate) {
    /** @type {[string, unknown][]} */
    const pieces = []
    for (const [at, {range}] of segments.entries()) {
      pieces.push([pieceName(url, range), await link.bytes(url, {...segmentRequest(track, first + at), signal})])
    }
    return pieces
  }
  const [start] = segments[0].range
  const body = await link.bytes(url, {range: [start, start + bytes - 1], signal})
  return segments.map(({range}) => [pieceName(url, range), body.slice(range[0] - start, range[1] - start + 1)])
}

/** Null if there is none. @param {string} id */
async function fetchPoster(id) {
  try {
    const url = apiNode() + path`/api/v1/titles/${id}/artwork/poster?width=240`
    const response = await fetch(url, {signal: AbortSignal.timeout(POSTER_MILLISECONDS)})
    return response.ok ? {type: response.headers.get("Content-Type"), bytes: await response.arrayBuffer()} : null
  } catch {
    return null
  }
}

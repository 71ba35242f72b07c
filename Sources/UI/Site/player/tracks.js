// A title's tracks, from its MPD (as Marquee writes it) and each file's index (sidx).
import {Problem} from "../frame/net.js"
import {isFallbackActive, isFallbackCodec} from "./codec-fallback.js"
import {SYSTEMS, decryptable} from "./keys.js"

const SWITCHING = "urn:mpeg:dash:adaptation-set-switching:2016"
/** It is read as XML, and nothing of it comes into the page. */
// compat trustedTypes, createPolicy: without Trusted Types, plain text is accepted
const xml = globalThis.trustedTypes?.createPolicy("manifest", {createHTML: text => text}) ?? {createHTML: text => text}
// compat ManagedMediaSource: the iPhone's only form
export const Source = globalThis.MediaSource ?? globalThis.ManagedMediaSource

function parse(text, url) {
  const root = new DOMParser().parseFromString(xml.createHTML(text), "application/xml").documentElement
  const sets = [...root.querySelectorAll("AdaptationSet")]
  const tracksOf = set => [...set.querySelectorAll("Representation")].map(one => track(set, one, url))
  const of = kind => switchingGroups(sets.filter(set => set.getAttribute("contentType") === kind))
    .map(group => group.flatMap(tracksOf))
  return {root, sets, of}
}

/** A ladder has an adaptation set for each key, and each names the others. */
function switchingGroups(sets) {
  const groups = []
  for (const set of sets) {
    const others = set.querySelector(`SupplementalProperty[schemeIdUri="${SWITCHING}"]`)?.getAttribute("value").split(",")
    const group = groups.find(([first]) => others?.includes(first.getAttribute("id")))
    if (group) group.push(set)
    else groups.push([set])
  }
  return groups
}

/** The first key's `{keyID, boxes}`, and the same of the `others`. */
function protectionOf(sets) {
  const keys = new Map()
  for (const set of sets) {
    const descriptors = [...set.querySelectorAll("ContentProtection")]
    const keyID = descriptors[0]?.getAttribute("cenc:default_KID")
    if (keyID) keys.set(keyID, {keyID, boxes: descriptors.map(one => atob(one.textContent)).join("")})
  }
  const [first, ...others] = keys.values()
  return {...first, others}
}

/** Whether the title has H.264, and also a codec to fall back from. */
function hasFallbackIn(of) {
  const videos = of("video").flat()
  return videos.some(isFallbackCodec) && ![...videos, ...of("audio").flat()].every(isFallbackCodec)
}

/** `{seconds, subtitles, hasFallback}`: all that native HLS needs of the MPD. */
export function readOutline(text, url) {
  const {root, of} = parse(text, url)
  const seconds = parseFloat(root.getAttribute("mediaPresentationDuration").slice("PT".length))
  return {seconds, subtitles: of("text").flat(), hasFallback: hasFallbackIn(of)}
}

/** `{rungs, sounds, subtitles, protection}` of what this browser plays and decrypts; rungs are of one ladder, the lowest first. */
export async function readTracks(text, url, drm) {
  const {sets, of} = parse(text, url)
  const hasFallback = hasFallbackIn(of)
  const isAvoided = one => hasFallback && isFallbackActive() && !isFallbackCodec(one)
  const plays = one => Source?.isTypeSupported(one.type) && !isAvoided(one)
  const ladders = of("video").map(ladder => ladder.filter(plays).reverse())
    // compat dynamic-range: where unknown, it does not match and SDR plays
    .filter(ladder => ladder.length && (!ladder[0].isHDR || matchMedia("(dynamic-range: high)").matches))
  if (!ladders.length) throw new Problem(drm && !Source ? "drm" : "format")
  const [usable, audible] = await Promise.all([
    decryptable(drm, "video", ladders, ladder => ladder.at(-1).type), decryptable(drm, "audio", of("audio").flat().filter(plays), one => one.type),
  ])
  // A programme's E-AC-3 follows its 5.1 in AAC. The menu has one entry for both.
  const sounds = audible.filter((one, at, all) => one.channels <= 2 || !all[at + 1]?.type.includes("ec-3"))
  return {rungs: await thriftiest(usable, drm), sounds, subtitles: of("text").flat(), hasFallback, protection: protectionOf(sets)}
}

function track(set, one, url) {
  const index = one.querySelector("SegmentBase")?.getAttribute("indexRange").split("-").map(Number)
  // With a CDN, the first is its folder of the track's segments, and the last is the nodes' file with a slash.
  const bases = [...one.querySelectorAll("BaseURL")].map(base => base.textContent)
  const template = one.querySelector("SegmentTemplate")?.getAttribute("media")
  return {
    url: new URL(bases.at(-1).replace(/\/$/, ""), url).href, index, cdnTemplate: template && bases[0] + template,
    type: `${set.getAttribute("mimeType")}; codecs="${one.getAttribute("codecs")}"`,
    width: Number(one.getAttribute("width")), height: Number(one.getAttribute("height")), peak: Number(one.getAttribute("bandwidth")),
    isHDR: set.querySelector("EssentialProperty") !== null, isDefault: set.getAttribute("selectionPriority") === "2",
    language: set.getAttribute("lang"), role: set.querySelector("Role")?.getAttribute("value"),
    // A label with a language is the server's name for the track, not the source's.
    label: set.querySelector("Label:not([lang])")?.textContent, menuName: set.querySelector("Label")?.textContent,
    channels: Number(one.querySelector("AudioChannelConfiguration")?.getAttribute("value")),
  }
}

/** The name of a track's file, which is the same in every playback. */
export const fileOf = ({url}) => new URL(url).pathname.split("/").pop()

/** Whether the device has hardware for this rendition. */
export async function isEfficient({type, width, height, peak}, drm) {
  const keySystemConfiguration = drm ? {keySystem: SYSTEMS[drm.type]} : undefined
  const video = {contentType: type, width, height, bitrate: peak, framerate: 30}
  const question = {type: "media-source", video, keySystemConfiguration}
  return (await navigator.mediaCapabilities?.decodingInfo(question).catch(() => null))?.powerEfficient
}

/** Newer codecs stand later, and need fewer bits; they are taken where the device has hardware for them. */
async function thriftiest(ladders, drm) {
  for (const ladder of ladders.slice(1).reverse()) {
    if (await isEfficient(ladder.at(-1), drm)) return ladder
  }
  return ladders[0]
}

/** Whether it is a version 1 `sidx` box with a timescale and all the segments that it counts. */
function isWholeIndex(bytes) {
  if (bytes.length < 40 || String.fromCharCode(...bytes.slice(4, 9)) !== "sidx\x01") return false
  const box = new DataView(bytes.buffer), count = box.getUint16(38)
  return box.getUint32(16) > 0 && count > 0 && bytes.length >= 40 + 12 * count
}

/** Where a CDN has a part of the track, if there is one. */
const cdnURL = (track, part) => track.cdnTemplate?.replace("$Number$", part)

/** The options with which `Link.bytes` gets a segment from the track's URL. */
export const segmentRequest = (track, number) => ({range: track.segments[number].range, cdnURL: cdnURL(track, number + 1)})

/** Where the last box starts, which must be a whole index; else undefined. A box must start at `from`. */
function findIndex(bytes, from = 0) {
  const view = new DataView(bytes.buffer)
  for (let at = from; at + 8 <= bytes.length && view.getUint32(at) >= 8; at += view.getUint32(at)) {
    if (at + view.getUint32(at) === bytes.length) return isWholeIndex(bytes.slice(at)) ? at : undefined
  }
}

/** The file up to the end of its index. */
async function readHead(track, link, signal) {
  const url = track.index ? track.url : `${track.url}/index.mp4`
  const request = {range: track.index && [0, track.index[1]], signal}
  const bytes = await link.bytes(url, {...request, cdnURL: cdnURL(track, "index")})
  return !track.cdnTemplate || findIndex(bytes, track.index?.[0]) ? bytes : link.bytes(url, request)
}

/** Segments that follow each other, from an index's numbers. */
function listSegments({timescale, first_ticks, first_offset, durations, sizes}) {
  let ticks = first_ticks
  let offset = first_offset
  return sizes.map((bytes, at) => {
    const segment = {start: ticks / timescale, seconds: durations[at] / timescale, range: [offset, offset + bytes - 1], bytes}
    ticks += durations[at]
    offset += bytes
    return segment
  })
}

/**
 * Gives a track its `init`, its `segments` (`{start, seconds, range, bytes}`), its `seconds` and its mean `kbps`.
 * It completes a track that has only an excerpt.
 */
export async function readIndex(track, link, signal) {
  if (track.segments && !track.isExcerpt) return
  const bytes = await readHead(track, link, signal), start = findIndex(bytes, track.index?.[0])
  if (!start) throw new Problem("decode")
  const box = new DataView(bytes.buffer, start)
  const column = offset => Array.from({length: box.getUint16(38)}, (_, at) => box.getUint32(offset + 12 * at))
  const sizes = column(40)
  if (sizes.includes(0)) throw new Problem("decode")
  const segments = listSegments({
    timescale: box.getUint32(16), first_ticks: Number(box.getBigUint64(20)), first_offset: bytes.length,
    durations: column(44), sizes,
  })
  const last = segments.at(-1)
  const seconds = last.start + last.seconds
  const kbps = (last.range[1] + 1 - bytes.length) / 125 / seconds
  Object.assign(track, {init: track.init ?? bytes.slice(0, start), segments, seconds, kbps, isExcerpt: false})
}

/**
 * Does the same as `readIndex` from a manifest's `start`, which lists only a few segments. The others are estimated,
 * and have no `range`.
 */
export function applyExcerpt(track, index) {
  const known = listSegments(index)
  const seconds = index.total_ticks / index.timescale
  const kbps = index.total_bytes / 125 / seconds
  const estimated = (count, from, to) => {
    const each = (to - from) / count
    return Array.from({length: count}, (_, at) => ({start: from + at * each, seconds: each, bytes: kbps * 125 * each}))
  }
  const before = estimated(index.first_number - 1, 0, known[0].start)
  const knownUntil = known.at(-1).start + known.at(-1).seconds
  const after = estimated(index.segment_count - before.length - known.length, knownUntil, seconds)
  const init = Uint8Array.from(atob(index.init.replaceAll("-", "+").replaceAll("_", "/")), one => one.charCodeAt())
  const segments = [...before, ...known, ...after]
  Object.assign(track, {init, segments, seconds, kbps, isExcerpt: segments.length > known.length, openingURLs: index.urls})
}

// @ts-check
// A start in two round trips: the manifest's response brings the MPD and the first few segments' places in each file.
import {h, kept} from "../frame/dom.js"
import {edges} from "../frame/net.js"
import {isFallbackActive} from "./codec-fallback.js"
import {Source, applyExcerpt, fileOf, isEfficient, readTracks} from "./tracks.js"

/** In the order in which `readTracks` prefers them. @type {Record<string, string>} */
const NEWER_CODECS = {av1: "av01.0.08M.08", hevc: "hvc1.1.6.L120.90"}
const MAX_PRECONNECTED_EDGES = 2

/** Undefined until the browser has said. @type {string[] | undefined} */
let efficientCodecs
/** @type {{position_ms?: number} | undefined} */
let request

/** The best first. Undefined asks for all. */
export const videoCodecs = () => isFallbackActive() ? ["h264"] : efficientCodecs && [...efficientCodecs, "h264"]

async function findEfficientCodecs() {
  const names = Object.keys(NEWER_CODECS)
  /** @param {string} name */
  const sample = name => ({type: `video/mp4; codecs="${NEWER_CODECS[name]}"`, width: 1920, height: 1080, peak: 4e6})
  const answers = await Promise.all(names.map(name => isEfficient(sample(name))))
  efficientCodecs = names.filter((_, at) => answers[at])
}

/** For a page from which the viewer may press Play. It connects to the likely media hosts. */
export function warmUp() {
  if (!efficientCodecs) findEfficientCodecs()
  const origins = new Set([kept.get("media origin"), ...edges.slice(0, MAX_PRECONNECTED_EDGES)])
  // A browser closes an unused connection soon, and connects only when a link is added.
  for (const link of document.querySelectorAll("link[rel=preconnect]")) link.remove()
  for (const href of origins) {
    if (href && href !== location.origin) document.head.append(h("link", {rel: "preconnect", href, crossorigin: true}))
  }
}

/** Sets what the next manifest request asks for. Without `seconds`, the start is at the resume position.
 * @param {number | undefined} seconds @param {boolean} isRemote */
export function planStart(seconds, isRemote) {
  const position_ms = seconds === undefined ? undefined : Math.floor(seconds * 1000)
  request = Source && !isRemote ? {position_ms} : undefined
}

/** Fields for the manifest request. */
export const startWish = () => ({start: request && {...request, video_codecs: videoCodecs()}})

/** A manifest's tracks, with as much of their indexes as its `start` has. Without one, this fetches the MPD.
 * @param {any} manifest @param {any} [link] @param {AbortSignal} [signal] */
export async function startTracks({manifests: {dash}, start, drm}, link, signal) {
  const tracks = await readTracks(start?.mpd ?? await link.text(dash, signal), dash, drm)
  for (const track of [...tracks.rungs, ...tracks.sounds]) {
    const listed = start?.tracks.find((/** @type {{file: string}} */ one) => one.file === fileOf(track))
    if (listed?.cdn_template) track.cdnTemplate = listed.cdn_template
    if (listed?.index) applyExcerpt(track, listed.index)
  }
  return tracks
}

/** For the next `warmUp`. @param {{origins: string[]}} link */
export function rememberMediaOrigin({origins}) {
  if (origins.length) kept.set("media origin", origins[0])
}

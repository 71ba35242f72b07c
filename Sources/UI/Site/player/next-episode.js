// @ts-check
// Fetches the next episode's first seconds and its licence during this one's last. They play while its manifest is
// on the way.
import {tellFor} from "../frame/api.js"
import {h} from "../frame/dom.js"
import {Problem} from "../frame/net.js"
import {unlock} from "./keys.js"
import {Link} from "./link.js"
import {needsNativeHLS} from "./native-engine.js"
import {preferences} from "./preferences.js"
import {startTracks, videoCodecs} from "./start.js"
import {firstSound} from "./track-choice.js"

/**
 * @typedef {object} Engine
 * @property {HTMLVideoElement} video
 * @property {AbortSignal} signal
 * @property {(problem: unknown) => void} fail
 * @property {number} kbps
 * @property {number} seconds
 * @property {number} secondsAhead
 */

/** Before the offer of the next episode appears. */
const LEAD_SECONDS = 20
/** The episode that plays must have this much buffered, or all that is left. */
const MIN_BUFFER_SECONDS = 10
/** Of the measured bandwidth, for the rendition to begin with. */
const BANDWIDTH_SHARE = 0.7

/** @type {PreparedEpisode | undefined} */
let ready

class PreparedEpisode {
  /** It holds the keys. It gets no source yet, because a television may have only one decoder. */
  video = h("video", {playsinline: true})
  /** The bytes of the first segments, by track. */
  opening = new Map()
  #life = new AbortController()
  /** @type {any} */
  #link
  /** @type {object | undefined} */
  #drm
  /** @type {Engine["fail"]} */
  #fail = () => this.drop()

  /** @param {string} id */
  constructor(id) { this.id = id }

  get isDropped() { return this.#life.signal.aborted }

  drop() { this.#life.abort() }

  /** Returns whether there is something to play. @param {Engine} engine @param {any} manifest */
  async fetch({kbps, signal}, {video_id, drm: ownDRM}) {
    const device = {type: "web", drm_capabilities: [ownDRM?.type ?? "clearkey"]}
    const wish = {video_id, episode_id: this.id, device, video_codecs: videoCodecs()}
    const {start, drm, selected_tracks} = await tellFor("POST", "/playback/preparation", wish)
    const [url] = start?.tracks.flatMap((/** @type {{index: {urls: string[]}}} */ one) => one.index.urls) ?? []
    if (!url || await needsNativeHLS({drm})) return false
    const manifest = {manifests: {dash: url}, other_origins: [], start, drm}
    this.#link = new Link(manifest, () => Promise.reject(new Problem("address-ended")))
    this.#drm = drm
    this.tracks = await startTracks(manifest)
    this.sound = firstSound({preferences: preferences(), selected_tracks}, this.tracks.sounds)
    /** @type {any[]} */
    const rungs = this.tracks.rungs
    const chosen = [rungs.findLast(one => one.kbps <= BANDWIDTH_SHARE * kbps) ?? rungs[0], this.sound].filter(Boolean)
    if (![...rungs, ...chosen].every(track => track.openingURLs?.length)) return false
    const link = {bytes: (/** @type {unknown[]} */ ...request) => this.#link.bytes(...request)}
    /** @param {unknown} problem */
    const fail = problem => this.#fail(problem)
    if (drm) await unlock(this.video, drm, this.tracks, link, this.#life.signal, fail)
    for (const track of chosen) {
      const segments = []
      for (const [number, address] of track.openingURLs.entries()) {
        segments.push(await link.bytes(address, {length: track.segments[number].bytes, signal}))
      }
      this.opening.set(track, segments)
    }
    return true
  }

  /** From now on its key session lives and fails with the engine. @param {Engine} engine */
  handTo({signal, fail}) {
    this.#fail = fail
    signal.addEventListener("abort", () => this.drop())
  }

  /** Further licences come from the stream's own URL. @param {object} link @param {{drm?: object}} manifest */
  connect(link, {drm}) {
    this.#link = link
    if (this.#drm) Object.assign(this.#drm, drm)
  }
}

/** Tries once. If that fails, the episode starts like any title. @param {Engine} engine @param {any} manifest */
export function prepareNextEpisode(engine, manifest) {
  const {video, signal, seconds} = engine
  const offeredAt = Math.min((manifest.ending?.next_from_ms ?? Infinity) / 1000, seconds)
  const prepare = async () => {
    const isBuffered = engine.secondsAhead >= Math.min(MIN_BUFFER_SECONDS, seconds - video.currentTime - 0.5)
    if (video.currentTime < offeredAt - LEAD_SECONDS || !isBuffered) return
    video.removeEventListener("timeupdate", prepare)
    const episode = new PreparedEpisode(manifest.next_episode.episode_id)
    if (await episode.fetch(engine, manifest).catch(() => false) && !signal.aborted) ready = episode
    else episode.drop()
  }
  video.addEventListener("timeupdate", prepare, {signal})
}

/** The episode with this ID, if it is ready. Any other is dropped. @param {string} [id] */
export function takePreparedEpisode(id) {
  const episode = ready
  ready = undefined
  if (episode?.id !== id) episode?.drop()
  return episode?.isDropped ? undefined : episode
}

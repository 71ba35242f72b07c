// @ts-check
// Plays a manifest's HLS in the browser's own player, which chooses the renditions. It has the interface of `Engine`.
import {Problem} from "../frame/net.js"
import {fallbackURL, isFallbackActive} from "./codec-fallback.js"
import {hasClearKey, unlockFairPlay} from "./keys.js"
import {Source, readOutline} from "./tracks.js"

/** @typedef {{language: string, name: string, role: string, channels: number, isDefault: boolean, own: any}} Sound */

export const playsHLS = () => document.createElement("video").canPlayType("application/vnd.apple.mpegurl") !== ""

/** @param {{drm: {type: string, scheme: string} | null}} manifest */
export async function needsNativeHLS({drm}) {
  // AirPlay cannot send what Media Source plays.
  const isPreferred = !Source || "WebKitPlaybackTargetAvailabilityEvent" in window
  if (!drm) return isPreferred && playsHLS()
  if (drm.type !== "clearkey") return drm.type === "fairplay"
  // The playlists also have an identity key, which Apple's player takes only for cbcs.
  return drm.scheme === "cbcs" && playsHLS() && (isPreferred || !await hasClearKey())
}

export class NativeEngine {
  isNative = true
  seconds = 0
  /** @type {number[]} */
  samples = []
  /** @type {{rungs: never[], sounds: Sound[], subtitles: object[]}} */
  tracks = {rungs: [], sounds: [], subtitles: []}
  /** @type {Sound | undefined} */
  sound
  onSoundsListed = () => {}
  /** @type {{kbps: number, height: number}[]} */
  #renditions = []
  #hasFallback = false
  /** Where the source is to start, once it has loaded. */
  #startSeconds = 0

  /**
   * @param {HTMLVideoElement} video
   * @param {import("./link.js").Link} link
   * @param {AbortSignal} signal
   * @param {(problem: unknown) => void} fail
   */
  constructor(video, link, signal, fail) {
    this.video = video
    this.link = link
    this.signal = signal
    this.fail = fail
  }

  /** @param {any} manifest @param {number} seconds @param {(sounds: Sound[]) => Sound | undefined} soundOf */
  async load({drm, manifests, available_tracks}, seconds, soundOf) {
    const {video, link, signal} = this
    if (drm?.type === "fairplay") await unlockFairPlay(video, drm, link, signal, this.fail)
    signal.throwIfAborted()
    this.#startSeconds = seconds
    video.addEventListener("loadedmetadata", () => {
      if (this.#startSeconds > 0 && this.#startSeconds < video.duration - 1) video.currentTime = this.#startSeconds
      this.#startSeconds = 0
      this.#listSounds(soundOf)
    }, {signal})
    this.#audioTracks?.addEventListener("addtrack", () => this.#listSounds(soundOf), {signal})
    // An iPhone may load nothing before a tap, so the controls get their facts from the MPD.
    const outlined = this.#readOutline(manifests.dash)
    // The element does not say why a request was refused. A heartbeat does.
    video.addEventListener("error", () => {
      const kind = drm && !video.played.length ? "drm" : "decode"
      Promise.all([link.renew(), outlined]).then(() => this.fail(new Problem(kind)), this.fail)
    }, {signal})
    video.removeAttribute("disableremoteplayback")
    if (isFallbackActive()) await outlined
    signal.throwIfAborted()
    video.src = isFallbackActive() && this.#hasFallback ? fallbackURL(manifests.hls) : manifests.hls
    await outlined
    this.#renditions = available_tracks.video.map((/** @type {{bitrate: number, resolution: string}} */ one) =>
      ({kbps: one.bitrate, height: parseInt(one.resolution.replace(/.*x/, ""))}))
  }

  /** Makes the browser's player start afresh, where it is. */
  reload() {
    const {video} = this
    if (video.paused) return
    this.#startSeconds ||= video.currentTime
    video.load()
    video.play().catch(() => {})
  }

  /** @param {string} url */
  async #readOutline(url) {
    const outline = readOutline(await this.link.text(url, this.signal), url)
    this.seconds = outline.seconds
    this.tracks.subtitles = outline.subtitles
    this.#hasFallback = outline.hasFallback
  }

  /** The browser does not tell which codec it has chosen. @param {{kind?: string}} problem */
  mayBeCodecFailure({kind}) {
    const code = this.video.error?.code
    const isUndecodable = code === MediaError.MEDIA_ERR_DECODE || code === MediaError.MEDIA_ERR_SRC_NOT_SUPPORTED
    return this.#hasFallback && isUndecodable && (kind === "decode" || kind === "drm")
  }

  /** An estimate: the browser tells only the size of the video. */
  get shown() {
    return this.#renditions.find(one => one.height === this.video.videoHeight) ?? this.#renditions[0]
  }

  get secondsAhead() {
    const {buffered, currentTime} = this.video
    for (let index = buffered.length - 1; index >= 0; index--) {
      if (buffered.start(index) <= currentTime) return Math.max(0, buffered.end(index) - currentTime)
    }
    return 0
  }

  /** @param {Sound | undefined} sound */
  hear(sound) {
    this.sound = sound
    for (const one of this.tracks.sounds) one.own.enabled = one === sound
  }

  get #audioTracks() {
    // compat audioTracks: without it, the default audio plays
    return /** @type {any} */ (this.video).audioTracks
  }

  /** @param {(sounds: Sound[]) => Sound | undefined} soundOf */
  #listSounds(soundOf) {
    this.tracks.sounds = Array.from(this.#audioTracks ?? [], (/** @type {any} */ own) => ({
      own, language: own.language || "und", name: own.label, channels: 2, isDefault: own.enabled,
      role: own.kind.includes("desc") ? "description" : "main",
    }))
    this.hear(soundOf(this.tracks.sounds))
    this.onSoundsListed()
  }
}

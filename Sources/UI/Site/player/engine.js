// Plays a manifest in a video element, by Media Source Extensions: a feed for the picture, whose rung is chosen segment by
// segment, and one for the sound.
import {kept, pause} from "../frame/dom.js"
import {Problem} from "../frame/net.js"
import {choose, estimate} from "./abr.js"
import {isFallbackCodec} from "./codec-fallback.js"
import {Feed} from "./feed.js"
import {unlock} from "./keys.js"
import {startTracks} from "./start.js"
import {Source, fileOf, readIndex, segmentRequest} from "./tracks.js"

/** Before anything is measured; the first segment should not take much more than a second. */
const FIRST_KBPS = 2500
/** A download of fewer bytes has measured the round trip, and little else. */
const MIN_SAMPLE_BYTES = 16_000
/** With less in the buffer, a segment is appended as it arrives. */
const URGENT_SECONDS = 2
/** That needs it to arrive so many times faster than it plays, or the video would stutter. */
const MIN_ARRIVAL_SPEED = 1.2
/** The audio stays at most so far ahead of the video, with which it shares the link. */
const MAX_AUDIO_LEAD_SECONDS = 2
/** Indexes that are not needed yet may take half of the buffer beyond this. */
const RESERVE_SECONDS = 3
/** With so much in the buffer, the link can spare a segment's time. */
const FULL_SECONDS = 40

export class Engine {
  /** A place in `tracks.rungs` that the viewer has chosen; null: the rule chooses. */
  fixed = null
  samples = []
  #last
  /** The bytes of a prepared episode's first segments, by track. */
  #opening = new Map()
  /** A prepared episode's other requests wait for its manifest. */
  #connected = Promise.resolve()
  #markConnected
  /** By track: the request for the rest of its index, and whether one was made before it was needed. */
  #indexRequests = new Map()
  #triedIndexes = new Set()

  /** `fail` is told the `Problem` that ends it. */
  constructor(video, link, signal, fail) { Object.assign(this, {video, link, signal, fail}) }

  /** `soundOf` picks among the tracks. Returns when the first segments are asked for. */
  async load(manifest, seconds, soundOf) {
    const {video, link, signal} = this
    const tracks = this.tracks = link.storedTracks ?? await startTracks(manifest, link, signal)
    this.sound = soundOf(tracks.sounds)
    const opening = this.#openSource()
    // The first segments are fetched beside the licence.
    const unlocking = manifest.drm && unlock(video, manifest.drm, tracks, link, signal, this.fail)
    const unknown = [...tracks.rungs, this.sound].filter(track => track && !track.segments)
    const indexing = Promise.all(unknown.map(track => readIndex(track, link, signal)))
    await Promise.all([unlocking, Promise.all([opening, indexing]).then(([source]) => this.#start(source, seconds, unlocking))])
  }

  /** Plays an episode's first seconds before it has a manifest. Once it has a `link`, `connect` must follow. */
  async loadPrepared({tracks, sound, opening}) {
    this.tracks = tracks
    this.sound = sound
    this.#opening = opening
    this.#connected = new Promise(resolve => this.#markConnected = resolve)
    this.#start(await this.#openSource(), 0)
  }

  /** Returns false if the manifest has other tracks than the prepared episode. */
  async connect(manifest, soundOf) {
    const {rungs, sounds, subtitles} = await startTracks(manifest, this.link, this.signal)
    const signed = [...rungs, ...sounds]
    const own = [...this.tracks.rungs, ...this.tracks.sounds]
    if (signed.map(fileOf).join() !== own.map(fileOf).join()) return false
    for (const [at, {url, cdnTemplate}] of signed.entries()) Object.assign(own[at], {url, cdnTemplate})
    this.tracks.subtitles = subtitles
    this.#markConnected()
    const sound = soundOf(this.tracks.sounds)
    if (sound !== this.sound) await this.hear(sound)
    return true
  }

  async #openSource() {
    const {video} = this
    const source = new Source()
    video.setAttribute("disableremoteplayback", "")
    video.src = URL.createObjectURL(source)
    await new Promise(resolve => source.addEventListener("sourceopen", resolve, {once: true}))
    URL.revokeObjectURL(video.src)
    return source
  }

  #start(source, seconds, ready) {
    const {video, signal} = this
    source.duration = this.seconds = this.tracks.rungs[0].seconds
    const start = video.currentTime = seconds < this.seconds - 1 ? seconds : 0
    // An older browser may ignore a position that was set before the metadata.
    video.addEventListener("loadedmetadata", () => {
      if (start > 0 && video.currentTime === 0) video.currentTime = start
    }, {signal, once: true})
    this.#feed(source, ready)
    video.addEventListener("seeking", () => this.feeds.forEach(feed => feed.followSeek()), {signal})
    video.addEventListener("error", () => this.fail(new Problem("decode")), {signal})
  }

  #feed(source, ready) {
    const feed = (type, track, fetch) =>
      new Feed(this.video, source.addSourceBuffer(type), {segments: () => track().segments, fetch, ready})
    this.feeds = [feed(this.tracks.rungs.at(-1).type, () => this.#bestKnownRung, this.#picture)]
    if (this.sound) this.feeds.push(feed(this.sound.type, () => this.sound, this.#sound))
    const filled = () => {
      if (source.readyState === "open" && this.feeds.every(one => one.missing === undefined && !one.buffer.updating)) source.endOfStream()
    }
    for (const one of this.feeds) one.run(this.signal, filled).catch(this.fail)
  }

  /** All renditions have the same segment times, so one whole index is enough to know them. */
  get #bestKnownRung() { return this.tracks.rungs.findLast(rung => !rung.isExcerpt) ?? this.tracks.rungs[0] }

  /** Whether H.264 and AAC may avoid this problem. */
  mayBeCodecFailure(problem) {
    if (!this.tracks?.hasFallback || (problem.kind !== "decode" && problem.name !== "NotSupportedError")) return false
    return [this.tracks.rungs[0], this.sound].some(track => track && !isFallbackCodec(track))
  }

  /** Whether a damaged copy in a cache may have caused this problem. The suspect segments then come from a node. */
  mayBeDamage(problem) {
    if (problem.kind !== "decode" || !this.feeds) return false
    const newest = [this.tracks.rungs[this.#last], this.sound]
    const parts = this.feeds.flatMap((feed, at) => {
      const playing = feed.numberAt(this.video.currentTime)
      // The decoder is a little ahead, and the parser is at the end of the buffer.
      return [playing, playing + 1, feed.missing - 1, feed.missing].flatMap(number => {
        const track = feed.held.get(number) ?? newest[at]
        return track?.segments[number] ? [{url: track.url, ...segmentRequest(track, number)}] : []
      })
    })
    return this.link?.distrust?.(parts) ?? false
  }

  /** The rung that is on the screen. */
  get shown() { return this.feeds?.[0].held.get(this.feeds[0].numberAt(this.video.currentTime)) }
  get secondsAhead() { return Math.min(...this.feeds.map(feed => feed.secondsAhead)) }
  get isBufferFull() { return Boolean(this.feeds) && (this.feeds[0].missing === undefined || this.secondsAhead >= FULL_SECONDS) }
  /** The estimate of the bandwidth. */
  get kbps() { return estimate(this.#recentSamples) }
  get #recentSamples() { return this.samples.length ? this.samples : [kept.get("kbps") ?? FIRST_KBPS] }

  fix(rung) {
    this.fixed = rung
    this.feeds[0].restart(this.video.currentTime + 1)
  }

  async hear(track) {
    await this.#completeIndex(track)
    this.sound = track
    this.feeds[1].held.clear()
    this.feeds[1].restart(0)
    // What is decoded already would be heard first.
    this.video.currentTime += 0.001
  }

  async #completeIndex(track) {
    await this.#connected
    const requests = this.#indexRequests
    if (!requests.has(track)) requests.set(track, readIndex(track, this.link, this.signal).finally(() => requests.delete(track)))
    await requests.get(track)
  }

  /** Between two segments, so that it does not distort their measurements. Later seeks then need no index first. */
  async #completeSpareIndexes(feed, signal) {
    const spareSeconds = (feed.secondsAhead - RESERVE_SECONDS) / 2
    let spareBytes = spareSeconds * this.kbps * 125
    const requests = []
    for (const track of [this.sound, ...this.tracks.rungs]) {
      if (!track?.isExcerpt || this.#triedIndexes.has(track)) continue
      spareBytes -= track.index[1]
      if (spareBytes < 0) break
      this.#triedIndexes.add(track)
      requests.push(this.#completeIndex(track))
    }
    if (requests.length) await Promise.race([Promise.allSettled(requests), pause(spareSeconds * 1000, signal)])
  }

  #prepared(tracks, number) {
    const track = tracks.find(one => this.#opening.get(one)?.[number])
    return track && {track, bytes: this.#opening.get(track)[number]}
  }

  /** A `progress` for `Link.bytes`, if the viewer waits for this segment. */
  #appenderWhileUrgent(track, number, feed, appendEarly) {
    if (feed.secondsAhead >= URGENT_SECONDS) return undefined
    // The decoder starts while the request is on its way.
    appendEarly(track, new Uint8Array())
    const {bytes, seconds} = track.segments[number]
    let firstByteAt
    return (count, arrived) => {
      if (!arrived) return
      firstByteAt ??= performance.now()
      const playedSeconds = (performance.now() - firstByteAt) / 1000 * (this.video.playbackRate || 1)
      if (count / bytes * seconds >= MIN_ARRIVAL_SPEED * playedSeconds) appendEarly(track, arrived)
    }
  }

  #sound = async (number, feed, signal, appendEarly) => {
    const track = this.sound
    const prepared = this.#prepared([track], number)
    if (prepared) return prepared
    await this.#connected
    const [video] = this.feeds
    while (video.missing !== undefined && feed.secondsAhead > video.secondsAhead + MAX_AUDIO_LEAD_SECONDS) {
      await pause(50, signal)
      signal.throwIfAborted()
    }
    if (number !== feed.missing) return null
    // Its number was only an estimate.
    if (!track.segments[number].range) return this.#completeIndex(track).then(() => null)
    const progress = this.#appenderWhileUrgent(track, number, feed, appendEarly)
    return {track, bytes: await this.link.bytes(track.url, {...segmentRequest(track, number), progress, signal})}
  }

  #rung(number, feed) {
    const {rungs} = this.tracks, speed = this.video.playbackRate || 1
    const buffer = feed.secondsAhead / speed, samples = this.#recentSamples
    const segments = this.#bestKnownRung.segments.slice(number, number + 40)
      .map(({seconds}, at) => ({seconds: seconds / speed, bytes: rungs.map(rung => rung.segments[number + at].bytes)}))
    if (buffer > 0) return choose({rates: rungs.map(rung => rung.kbps), segments, buffer, samples, last: this.#last})
    // At the start and after a seek any rung waits, and some waiting is expected. One without an index would wait longer.
    const isKnown = rungs.map(rung => Boolean(rung.segments[number].range))
    const isUsable = at => isKnown[at] || !isKnown.includes(true)
    const best = segments[0].bytes.findLastIndex((bytes, at) => isUsable(at) && bytes / 125 / this.kbps <= 1)
    return best >= 0 ? best : Math.max(0, isKnown.indexOf(true))
  }

  #picture = async (number, feed, signal, appendEarly) => {
    const {rungs} = this.tracks
    const prepared = this.fixed === null && this.#prepared(rungs, number)
    if (prepared) {
      this.#last = rungs.indexOf(prepared.track)
      return prepared
    }
    await this.#connected
    await this.#completeSpareIndexes(feed, signal)
    if (signal.aborted || number !== feed.missing) return null
    this.#last = this.fixed ?? this.#rung(number, feed)
    const track = rungs[this.#last]
    if (!track.segments[number].range) return this.#completeIndex(track).then(() => null)
    return this.#download(track, number, feed, signal, appendEarly)
  }

  /** A download that would outlast the buffer is given up, where the lowest rung would come sooner. */
  async #download(track, number, feed, signal, appendEarly) {
    const {range, bytes: size} = track.segments[number], hopeless = new AbortController()
    // Reading a download says nothing about the network.
    if (this.link.storedTracks) return {track, bytes: await this.link.bytes(track.url, {range})}
    let began, got = 0
    const seconds = () => (performance.now() - began) / 1000
    const timer = setInterval(() => {
      const left = (size - got) * seconds() / got
      const isBetterAnew = size - got > 1.5 * this.tracks.rungs[0].segments[number].bytes
      if (got && seconds() > 0.7 && left > Math.max(1, feed.secondsAhead - 0.5) && isBetterAnew && this.fixed === null) hopeless.abort()
    }, 200)
    const append = this.#appenderWhileUrgent(track, number, feed, appendEarly)
    const progress = (count, arrived) => {
      if (!count) began = performance.now()
      got = count
      append?.(count, arrived)
    }
    try {
      const request = {...segmentRequest(track, number), progress, signal: AbortSignal.any([signal, hopeless.signal])}
      const bytes = await this.link.bytes(track.url, request)
      const kbps = size / 125 / Math.max(seconds(), 0.001)
      if (size >= MIN_SAMPLE_BYTES || !this.samples.length || kbps > estimate(this.samples) || seconds() > 0.5) this.#note(kbps)
      return {track, bytes}
    } catch (error) {
      if (!hopeless.signal.aborted) throw error
      // What was measured before holds no longer.
      this.samples = []
      this.#note(got / 125 / seconds())
      return null
    } finally {
      clearInterval(timer)
    }
  }

  #note(kbps) {
    this.samples = [...this.samples.slice(-4), kbps]
    kept.set("kbps", Math.min(estimate(this.samples), 20_000))
  }
}

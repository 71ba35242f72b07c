// The screen. It is there at once, and a sitting fills it: from the manifest until the film ends, fails or is left.
import {apiNode, askFor, path} from "../frame/api.js"
import {brand} from "../frame/brand.js"
import {watchPath} from "../frame/cards.js"
import {fill, h, iconButton, said} from "../frame/dom.js"
import {explain, failure, orSay, state} from "../frame/problems.js"
import {back, go} from "../frame/router.js"
import {t} from "../frame/texts.js"
import {StoredPlayback, finishedDownload} from "../offline/stored-playback.js"
import {castButton} from "../player/casting.js"
import {beginFallback} from "../player/codec-fallback.js"
import {controls, joinMediaSession} from "../player/controls.js"
import {Engine} from "../player/engine.js"
import {statistics} from "../player/menus.js"
import {NativeEngine, needsNativeHLS} from "../player/native-engine.js"
import {prepareNextEpisode, takePreparedEpisode} from "../player/next-episode.js"
import {Playback} from "../player/playback.js"
import {followPreferences} from "../player/preferences.js"
import {prompts} from "../player/prompts.js"
import {continueSitting, endSitting} from "../player/sitting.js"
import {planStart, rememberMediaOrigin, warmUp} from "../player/start.js"
import {Subtitles} from "../player/subtitles.js"
import {Thumbnails} from "../player/thumbnails.js"
import {firstSound, firstSubtitles} from "../player/track-choice.js"
import {keyName} from "../tv/remote.js"
import {stream} from "./account.js"
import {showEpisodes} from "./episodes.js"

const IDLE_MILLISECONDS = 3000
/** A viewer who moves between the controls by keys gets longer. */
const FOCUSED_IDLE_MILLISECONDS = 6000

const afterFirstFrame = video => new Promise(resolve =>
  video.readyState >= video.HAVE_CURRENT_DATA ? resolve() : video.addEventListener("loadeddata", resolve, {once: true}))

export function watch({id, query, signal}) {
  if (!query.has("download")) warmUp()
  const screen = new Screen(id, query.get("episode") ?? undefined, query.has("download"), signal)
  // Only once: who loads the page again goes on where he is.
  if (query.has("anew")) history.replaceState(history.state, "", location.pathname)
  screen.play(query.has("anew") ? 0 : undefined)
  signal.addEventListener("abort", () => {
    if (location.pathname.startsWith("/watch/")) return
    endSitting()
    takePreparedEpisode()
  })
  return screen.element
}

class Screen {
  heading = h("h1", brand.name)
  #stage = h(".stage")
  #cover = h(".over")
  #castVideo
  #idle
  #sitting

  constructor(id, episode, isDownload, signal) {
    Object.assign(this, {id, episode, isDownload, signal})
    this.element = h(".player.waits", this.#stage, h(".spinner", {role: "progressbar", "aria-label": t("Loading")}), this.#cover,
      h(".top", iconButton("back", t("Back"), this.leave), this.heading))
    for (const type of ["pointermove", "pointerdown", "keydown"]) addEventListener(type, this.#wake, {signal})
    addEventListener("keydown", event => ["Escape", "MediaStop"].includes(keyName(event)) && !document.querySelector("dialog[open]") && this.leave(), {signal})
    const stored = () => finishedDownload(episode ?? id).then(download => download.name)
    const asked = () => askFor("GET", path`/titles/${id}`, {fields: "title"}).then(found => found.title ?? id, stored)
    this.name = (isDownload ? stored() : asked()).catch(() => brand.name)
    this.name.then(name => {
      fill(this.heading, said(name))
      if (!signal.aborted) document.title = `${name.slice(0, 80)} · ${brand.name}`
    })
  }

  leave = () => back(this.isDownload ? "/downloads" : path`/title/${this.id}`)

  #wake = () => {
    this.element.classList.remove("idle")
    clearTimeout(this.#idle)
    const isOnControl = () => document.activeElement.matches(".bar *, .top button")
    const wait = isOnControl() ? FOCUSED_IDLE_MILLISECONDS : IDLE_MILLISECONDS
    this.#idle = setTimeout(() => {
      if (this.signal.aborted) return
      if (document.querySelector("dialog[open]")) return this.#wake()
      this.element.classList.add("idle")
      // The arrows are to seek again.
      if (isOnControl() && !this.element.classList.contains("paused")) this.heading.focus()
    }, wait)
  }

  cover = content => {
    this.element.classList.toggle("covered", Boolean(content))
    this.element.classList.toggle("waits", !content)
    this.element.classList.toggle("paused", Boolean(content))
    fill(this.#cover, content).querySelector("[autofocus], button")?.focus()
  }

  /** A title that cannot be streamed for want of a network plays from its download, if it has one. */
  async #begin(isRemote) {
    const key = this.episode ?? this.id
    try {
      if (!this.isDownload) return await Playback.begin(this.id, this.episode, isRemote)
    } catch (problem) {
      if (isRemote || !problem.isPassing || !await finishedDownload(key)) throw problem
      this.isDownload = true
    }
    return StoredPlayback.begin(key)
  }

  /** From that second; else from where the profile has left it. `castVideo` is an element to keep, for a receiver. */
  async play(seconds, castVideo, {isPaused = false} = {}) {
    this.#castVideo = castVideo
    this.#sitting?.abort()
    const sitting = this.#sitting = new AbortController(), signal = AbortSignal.any([this.signal, sitting.signal]), began = performance.now()
    const prepared = takePreparedEpisode(seconds === undefined && !castVideo && !this.isDownload ? this.episode : undefined)
    const video = castVideo ?? prepared?.video ?? h("video", {playsinline: true})
    let playback
    let engine
    let error
    // A browser may pause by itself after an error.
    for (const type of ["play", "pause"]) {
      video.addEventListener(type, () => { if (!video.error) isPaused = video.paused }, {signal})
    }
    const fail = problem => {
      if (signal.aborted) return
      const at = video.played.length || video.currentTime ? video.currentTime : seconds
      // Another plan has other pictures, and other limits.
      if (problem.kind === "plan-changed") return this.play(at)
      if (problem.kind === "keys-replaced" && video.played.length) return this.play(at, castVideo, {isPaused})
      if (engine?.mayBeDamage?.(problem)) return this.play(at, castVideo, {isPaused})
      error = problem.kind ?? "script"
      playback?.note("error", {error})
      // A download has only one rendition, but the next download will be H.264.
      if (beginFallback(engine, problem) && !this.isDownload) return this.play(at, castVideo, {isPaused})
      sitting.abort()
      this.#explain(problem, () => this.play(at))
    }
    this.cover(null)
    addEventListener("pagehide", () => sitting.abort(), {signal})
    const show = () => {
      continueSitting(video, signal)
      fill(this.#stage, video)
    }
    const empty = () => {
      // Emptying the element would disconnect its receiver.
      if (!castVideo && video === this.#castVideo) return fill(video)
      video.removeAttribute("src")
      video.load()
    }
    // A browser that wants a click first gets the button.
    const stopWaiting = () => this.element.classList.remove("waits")
    const run = () => isPaused ? stopWaiting() : video.play().catch(stopWaiting)
    // Others read the position from the element when the signal ends.
    signal.addEventListener("abort", () => queueMicrotask(empty))
    let opening
    let playingSince
    try {
      planStart(seconds, Boolean(castVideo))
      if (prepared) {
        engine = new Engine(video, undefined, signal, fail)
        prepared.handTo(engine)
        video.addEventListener("playing", () => {
          playingSince = performance.now()
          stopWaiting()
        }, {signal, once: true})
        show()
        opening = engine.loadPrepared(prepared).then(() => void run(), fail)
      }
      playback = await this.#begin(Boolean(castVideo))
      const {manifest, link} = playback, isNative = castVideo || !this.isDownload && await needsNativeHLS(manifest)
      // A prepared episode may fail before it has a manifest.
      if (error) playback.note("error", {error})
      if (signal.aborted) return playback.end()
      engine ??= new (isNative ? NativeEngine : Engine)(video, link, signal, fail)
      engine.link = link
      this.episode = manifest.episode?.episode_id
      followPreferences(manifest, this.isDownload)
      if (!prepared) show()
      // A prepared episode may be playing already. Its start is reported now, with the time that it took.
      playback.follow(engine, playingSince ? began + performance.now() - playingSince : began)
      if (playingSince) video.dispatchEvent(new Event("playing"))
      signal.addEventListener("abort", () => playback.end())
      const start = seconds ?? manifest.bookmarks.resume_position_ms / 1000
      const soundOf = sounds => firstSound(manifest, sounds)
      if (prepared) {
        await opening
        if (signal.aborted) return
        if (start > 0 || this.isDownload || !await engine.connect(manifest, soundOf)) return this.play()
        prepared.connect(link, manifest)
      } else {
        await engine.load(manifest, start, soundOf)
        run()
      }
      await this.#furnish(engine, playback)
    } catch (problem) {
      fail(problem)
    }
  }

  async #furnish(engine, playback) {
    const {video, link, signal} = engine, {episode, next_episode, trick_play: {webvtt}} = playback.manifest
    const next = next_episode && (() => go(watchPath(this.id, next_episode.episode_id, this.isDownload), {replace: true}))
    if (next && !engine.isNative && !this.isDownload) prepareNextEpisode(engine, playback.manifest)
    rememberMediaOrigin(link)
    const thumbnails = webvtt && afterFirstFrame(video).then(() => link.text(webvtt, signal))
      .then(text => new Thumbnails(text, webvtt, url => link.address(url))).catch(() => null)
    const subtitles = new Subtitles(engine), stats = statistics(engine)
    subtitles.show(firstSubtitles(playback.manifest, engine.tracks.subtitles)).catch(() => {})
    const marks = {waiting: ["waits", true], canplay: ["waits", false], pause: ["paused", true], play: ["paused", false]}
    for (const [type, mark] of Object.entries(marks)) video.addEventListener(type, () => this.element.classList.toggle(...mark), {signal})
    this.element.classList.toggle("paused", video.paused)
    video.addEventListener("play", this.#wake, {signal})
    const prepare = () => this.#castVideo ?? this.play(video.played.length ? video.currentTime : undefined, video)
    const cast = !this.isDownload && castButton(engine, Boolean(playback.manifest.drm), prepare)
    const episodes = episode && !this.isDownload && orSay(() => showEpisodes(this.id, episode.episode_id))
    // Subtitles come after the controls, whose shade would dim them.
    const bar = controls(engine, {subtitles, stats, thumbnails, next, episodes, cast})
    this.#stage.append(bar, subtitles.element, stats,
      prompts(engine, playback, {next, cover: this.cover, leave: this.leave, again: () => this.play(0)}))
    this.#wake()
    const name = await this.name, part = episode && `${episode.episode} · ${episode.title}`
    fill(this.heading, said(name), part && [" ", h("small", said(part))])
    if (!signal.aborted) joinMediaSession(engine, {name, episode: part, poster: apiNode() + path`/api/v1/titles/${this.id}/poster`, next})
  }

  async #explain(problem, retry) {
    fill(this.#stage)
    if (problem.kind !== "streams") return this.cover(failure(problem, retry))
    const others = await Promise.all(problem.streams.map(one => stream(one, retry, t("Stop it and watch here"))))
    this.cover(state("inset", explain(problem).text, h("ul.lines", others), h("button.button", {onclick: retry}, t("Try again"))))
  }
}

// What lies over the picture: the seek bar and the buttons, and the keys that do the same.
import {brand} from "../frame/brand.js"
import {h, iconButton, kept, relabel} from "../frame/dom.js"
import {clock, t} from "../frame/texts.js"
import {isTelevision} from "../tv/layout.js"
import {keyName} from "../tv/remote.js"
import {FULLSCREEN_EVENTS, hasFullscreen, isFullscreen, toggleFullscreen} from "./fullscreen.js"
import {languageMenu, settingsMenu} from "./menus.js"

const STEP_SECONDS = 10

export function actions({video, seconds}) {
  const seek = to => video.currentTime = Math.min(Math.max(0, to), seconds)
  const play = () => video.play().catch(() => {})
  return {
    seek, play, toggle: () => video.paused ? play() : video.pause(), mute: () => video.muted = !video.muted,
    back: () => seek(video.currentTime - STEP_SECONDS), forward: () => seek(video.currentTime + STEP_SECONDS),
    fill: () => toggleFullscreen(video).catch(() => {}),
    // compat document.pictureInPictureElement, document.exitPictureInPicture, requestPictureInPicture: used only where the browser offers it
    float: () => (document.pictureInPictureElement ? document.exitPictureInPicture() : video.requestPictureInPicture()).catch(() => {}),
  }
}

/** `next` goes to the next episode, where there is one. */
export function controls(engine, {subtitles, stats, thumbnails, next, episodes, cast}) {
  const {video} = engine, act = actions(engine)
  const [toggle, mute, fill] = [act.toggle, act.mute, act.fill].map(onclick => h("button.round", {onclick}))
  const volume = h("input.volume", {type: "range", max: 1, step: 0.05, "aria-label": t("Volume"), oninput() {
    Object.assign(video, {volume: volume.valueAsNumber, muted: false})
    kept.set("volume", video.volume)
  }})
  const draw = () => {
    relabel(toggle, ...video.paused ? ["play", t("Play")] : ["pause", t("Pause")])
    relabel(mute, ...video.muted ? ["muted", t("Unmute")] : ["sound", t("Mute")])
    relabel(fill, "full", isFullscreen() ? t("Leave full screen") : t("Full screen"))
    volume.value = video.muted ? 0 : video.volume
  }
  video.volume = kept.get("volume") ?? 1
  for (const type of ["play", "pause", "volumechange"]) video.addEventListener(type, draw, {signal: engine.signal})
  for (const type of FULLSCREEN_EVENTS) document.addEventListener(type, draw, {signal: engine.signal})
  draw()
  return h(".bar", seekBar(engine, act, thumbnails), h(".buttons",
    // A button that is clicked does not take the focus, so that Space goes on pausing.
    {onmousedown: event => event.target.closest("button") && event.preventDefault()},
    toggle, iconButton("rewind", t("Back 10 seconds"), act.back), iconButton("forward", t("Forward 10 seconds"), act.forward), !isTelevision && [mute, volume],
    h("span.gap"), next && iconButton("next", t("Next episode"), next), episodes && iconButton("episodes", t("Episodes"), episodes),
    iconButton("subtitles", t("Audio and subtitles"), () => languageMenu(engine, subtitles)),
    iconButton("settings", t("Settings"), () => settingsMenu(engine, stats)),
    // compat document.pictureInPictureEnabled: used only where the browser offers it
    !isTelevision && [cast, document.pictureInPictureEnabled && iconButton("inset", t("Picture in picture"), act.float)], hasFullscreen(video) && fill))
}

/** While it is dragged it shows where it would go, and goes there when it is let go. */
function seekBar(engine, act, thumbnails) {
  const {video, seconds} = engine, picture = h("span.thumbnail"), at = h("span"), time = h("span.time")
  let isDragged = false
  const preview = second => {
    rail.style.setProperty("--at", `${100 * second / seconds}%`)
    at.textContent = clock(second)
    thumbnails?.then(found => found?.show(picture, second)).catch(() => {})
  }
  const draw = () => {
    if (!isDragged) input.value = video.currentTime
    input.setAttribute("aria-valuetext", t("{0} of {1}", clock(input.value), clock(seconds)))
    time.textContent = `${clock(input.value)} / ${clock(seconds)}`
    rail.style.setProperty("--done", `${100 * input.value / seconds}%`)
    rail.style.setProperty("--held", `${100 * (video.currentTime + engine.secondsAhead) / seconds}%`)
  }
  const input = h("input", {
    type: "range", max: seconds, step: "any", "aria-label": t("Position"),
    oninput() {
      isDragged = true
      preview(input.valueAsNumber)
      draw()
    },
    onchange() {
      isDragged = false
      act.seek(input.valueAsNumber)
    },
    onpointermove: event => isDragged || preview(Math.min(Math.max(0, event.offsetX / input.clientWidth), 1) * seconds),
    onfocus: () => preview(video.currentTime),
    onkeydown(event) {
      const step = {ArrowLeft: act.back, ArrowRight: act.forward, Enter: act.toggle}[event.key]
      if (!step) return
      event.preventDefault()
      step()
      preview(video.currentTime)
    },
  })
  const rail = h(".rail", input, h(".bubble", {"aria-hidden": "true"}, picture, at))
  for (const type of ["timeupdate", "seeking", "progress"]) video.addEventListener(type, draw, {signal: engine.signal})
  draw()
  return h(".seek", rail, time)
}

/** Keys of the keyboard, and those of headphones and lock screens. Arrows seek unless a control has the focus. */
export function listenToKeys(engine, {name, episode, poster, next}) {
  const {signal} = engine, act = actions(engine)
  addEventListener("keydown", event => {
    if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey || document.querySelector("dialog[open]")) return
    const isFree = !event.target.matches("a, button, input")
    const always = {
      k: act.toggle, j: act.back, l: act.forward, m: act.mute, f: act.fill, MediaPlayPause: act.toggle, MediaPlay: act.play,
      MediaPause: () => engine.video.pause(), MediaRewind: act.back, MediaFastForward: act.forward, MediaTrackNext: next,
    }
    const step = always[keyName(event)] ?? (isFree && {" ": act.toggle, Enter: act.toggle, ArrowLeft: act.back, ArrowRight: act.forward}[event.key])
    if (!step) return
    event.preventDefault()
    step()
  }, {signal, capture: true})
  const session = navigator.mediaSession
  if (!session) return
  session.metadata = new MediaMetadata({title: episode ?? name, artist: episode ? name : brand.name, artwork: [{src: poster}]})
  const handlers = {play: act.play, pause: () => engine.video.pause(), seekbackward: act.back, seekforward: act.forward, seekto: ({seekTime}) => act.seek(seekTime), nexttrack: next}
  for (const [action, handler] of Object.entries(handlers)) session.setActionHandler(action, handler ?? null)
  signal.addEventListener("abort", () => {
    session.metadata = null
    for (const action of Object.keys(handlers)) session.setActionHandler(action, null)
  })
}

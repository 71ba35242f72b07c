// What lies over the picture: the seek bar and the buttons, and the keys that do the same.
import {brand} from "../frame/brand.js"
import {h, iconButton, kept, relabel} from "../frame/dom.js"
import {clock, t} from "../frame/texts.js"
import {isTelevision} from "../tv/layout.js"
import {FULLSCREEN_EVENTS, hasFullscreen, isFullscreen, toggleFullscreen} from "./fullscreen.js"
import {listenToGestures} from "./gestures.js"
import {languageMenu, moreMenu, settingsMenu} from "./menus.js"
import {STEP_SECONDS, Seeker} from "./seeker.js"
import {listenToShortcuts} from "./shortcuts.js"

function actions({video, seconds}) {
  const seek = to => video.currentTime = Math.min(Math.max(0, to), seconds)
  const play = () => video.play().catch(() => {})
  return {
    seek, play, pause: () => video.pause(),
    toggle: () => video.paused ? play() : video.pause(), mute: () => video.muted = !video.muted,
    back: () => seek(video.currentTime - STEP_SECONDS), forward: () => seek(video.currentTime + STEP_SECONDS),
    fill: () => toggleFullscreen(video).catch(() => {}),
    // compat document.pictureInPictureElement, document.exitPictureInPicture, requestPictureInPicture: used only where the browser offers it
    float: () => (document.pictureInPictureElement ? document.exitPictureInPicture() : video.requestPictureInPicture()).catch(() => {}),
  }
}

/** `next` goes to the next episode, where there is one. */
export function controls(engine, {subtitles, stats, thumbnails, next, episodes, cast}) {
  const {video} = engine, act = actions(engine)
  const seeker = new Seeker(engine)
  listenToShortcuts({...act, next}, seeker, engine.signal)
  listenToGestures(engine, act, seeker)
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
  const extras = [
    next && iconButton("next", t("Next episode"), next), episodes && iconButton("episodes", t("Episodes"), episodes),
    iconButton("settings", t("Settings"), () => settingsMenu(engine, stats)), !isTelevision && cast,
    // compat document.pictureInPictureEnabled: used only where the browser offers it
    !isTelevision && document.pictureInPictureEnabled && iconButton("inset", t("Picture in picture"), act.float),
  ]
  const inMenu = [...extras, mute].filter(Boolean)
  for (const button of inMenu) button.classList.add("extra")
  return h(".bar", seekBar(engine, act, seeker, thumbnails), h(".buttons",
    // A button that is clicked does not take the focus, so that the arrows go on seeking.
    {onmousedown: event => event.target.closest("button") && event.preventDefault()},
    transport(toggle, act), !isTelevision && [mute, volume], h("span.gap"), extras.slice(0, 2),
    iconButton("subtitles", t("Audio and subtitles"), () => languageMenu(engine, subtitles)), extras.slice(2),
    iconButton("more", t("More"), () => moreMenu(inMenu)), hasFullscreen(video) && fill))
}

/** A phone has these in the middle. There, the tap that shows them must not press one. */
function transport(toggle, act) {
  const made = h(".transport", toggle, iconButton("rewind", t("Back 10 seconds"), act.back),
    iconButton("forward", t("Forward 10 seconds"), act.forward))
  let isPressed = false
  made.addEventListener("pointerdown", () => isPressed = true)
  made.addEventListener("click", event => {
    if (event.detail && !isPressed) event.stopPropagation()
    isPressed = false
  }, {capture: true})
  return made
}

/** While it is dragged it shows where it would go, and goes there when it is let go. */
function seekBar(engine, act, seeker, thumbnails) {
  const {video, seconds} = engine, picture = h("span.thumbnail"), at = h("span"), time = h("span.time")
  let isDragged = false
  const preview = second => {
    rail.style.setProperty("--at", `${100 * second / seconds}%`)
    at.textContent = clock(second)
    thumbnails?.then(found => found?.show(picture, second)).catch(() => {})
  }
  const draw = () => {
    if (!isDragged) input.value = seeker.isPending ? seeker.target : video.currentTime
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
  })
  const rail = h(".rail", input, h(".bubble", {"aria-hidden": "true"}, picture, at))
  seeker.onchange = () => {
    if (rail.classList.toggle("seeking", seeker.target !== undefined)) preview(seeker.target)
    draw()
  }
  for (const type of ["timeupdate", "seeking", "progress"]) video.addEventListener(type, draw, {signal: engine.signal})
  draw()
  return h(".seek", rail, time)
}

/** The buttons of headphones and lock screens. */
export function joinMediaSession(engine, {name, episode, poster, next}) {
  const {signal} = engine, act = actions(engine)
  const session = navigator.mediaSession
  if (!session) return
  session.metadata = new MediaMetadata({title: episode ?? name, artist: episode ? name : brand.name, artwork: [{src: poster}]})
  const handlers = {play: act.play, pause: act.pause, seekbackward: act.back, seekforward: act.forward, seekto: ({seekTime}) => act.seek(seekTime), nexttrack: next}
  for (const [action, handler] of Object.entries(handlers)) session.setActionHandler(action, handler ?? null)
  signal.addEventListener("abort", () => {
    session.metadata = null
    for (const action of Object.keys(handlers)) session.setActionHandler(action, null)
  })
}

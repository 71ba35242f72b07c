// What a player offers by itself: to skip, to go on with the next episode, and whether anybody is still there.
import {path} from "../frame/api.js"
import {fill, h, icon, said} from "../frame/dom.js"
import {releaseTime, t} from "../frame/texts.js"
import {consentButton} from "../pages/news.js"

const COUNTDOWN_SECONDS = 10, MAX_UNATTENDED = 2
/** Episodes that have begun by themselves since anybody last did anything. */
let unattended = 0

for (const type of ["keydown", "pointerdown"]) addEventListener(type, () => unattended = 0)

/** `next` goes to the next episode, where there is one; `cover` lays something over the whole picture. */
export function prompts(engine, playback, {next, cover, leave, again}) {
  const {video, seconds} = engine, {markers = [], next_episode, coming_episode: coming, ending} = playback.manifest
  const place = h(".prompt"), count = h("span.count"), nextFrom = (ending?.next_from_ms ?? Infinity) / 1000
  let shown, countsFrom, wantsCredits = false, isOver = false

  const autoplays = () => playback.manifest.preferences?.autoplay ?? true
  const labels = {intro: t("Skip intro"), recap: t("Skip recap"), credits: t("Skip credits")}
  const skips = markers.filter(one => one.from_ms / 1000 < nextFrom).map(marker => ({marker, element: h("button.button", {
    onclick: () => video.currentTime = Math.min(marker.to_ms / 1000, seconds),
  }, labels[marker.kind])}))
  const upNext = next && h(".next", h("p.facts", next_episode.episode), h("p.name", said(next_episode.title)), h(".actions",
    h("button.button.primary", {onclick: next}, icon("play"), t("Play next"), count),
    h("button.button", {onclick() {
      wantsCredits = true
      mind()
    }}, t("Watch credits"))))

  const theEnd = () => h(".state", h("h2", t("The End")), h(".actions",
    playback.download ? h("a.button.primary", {href: "/downloads", autofocus: true}, t("Go to Downloads"))
      : h("a.button.primary", {href: path`/title/${playback.manifest.video_id}`, autofocus: true}, t("Rate it, or find more like it")),
    h("button.button", {onclick: again}, t("Watch again"))))

  const toCome = () => h(".state", h("p", t("Next episode")),
    h("h2", said(`${coming.episode} · ${coming.title}`)), h("p", releaseTime(coming.available_from_ms)),
    h(".actions", h("button.button.primary", {onclick: leave, autofocus: true}, t("Back to the series")), consentButton()))

  const ask = (heading, verb) => cover(h(".state", h("h2", heading), h(".actions",
    h("button.button.primary", {onclick: next, autofocus: true}, verb),
    h("button.button", {onclick: leave}, t("I’m done")))))

  function goOn() {
    if (!autoplays()) return ask(said(next_episode.title), t("Play next"))
    if (isOver) return
    isOver = true
    if (++unattended <= MAX_UNATTENDED) return next()
    video.pause()
    ask(t("Are you still watching?"), t("Keep watching"))
  }

  /** The countdown goes by the film's clock, so a pause stops it. */
  function mind() {
    const now = video.currentTime, isNext = next && now >= nextFrom && !wantsCredits
    const wanted = isNext ? upNext : skips.find(({marker}) => marker.from_ms <= now * 1000 && now * 1000 < marker.to_ms - 1000)?.element
    if (wanted !== shown) {
      const hadFocus = place.contains(document.activeElement) || !document.activeElement.matches("a, button, input")
      fill(place, shown = wanted)
      countsFrom = now
      // compat focus.focusVisible: ignored where unknown
      if (hadFocus) (place.querySelector("button") ?? document.querySelector("h1"))?.focus({focusVisible: false})
    }
    count.hidden = !autoplays()
    if (count.hidden) countsFrom = now
    if (!isNext || count.hidden) return
    const left = Math.min(countsFrom + COUNTDOWN_SECONDS, seconds) - now
    count.textContent = Math.min(COUNTDOWN_SECONDS, Math.max(1, Math.ceil(left)))
    if (left <= 0 && !video.paused) goOn()
  }

  video.addEventListener("timeupdate", mind, {signal: engine.signal})
  video.addEventListener("ended", () => next ? goOn() : cover(coming && coming.available_from_ms > Date.now() ? toCome() : theEnd()), {signal: engine.signal})
  return place
}

// @ts-check
// A card that the pointer or the focus rests on shows its facts, and some of its moments. A television has the facts
// at the foot of the screen, where they do not hide which card has the focus.
import {Thumbnails} from "../player/thumbnails.js"
import {isTelevision} from "../tv/layout.js"
import {askFor, path} from "./api.js"
import {h, icon, isCalm, pause, said} from "./dom.js"
import {t} from "./texts.js"
import {factsLine, listButton, synopsis} from "./title-parts.js"

/** @typedef {{id: string, title: string, is_available: boolean}} Video */
/** @typedef {{playPath: string, still: () => HTMLElement}} Extras `still` makes an image for a title without moments. */

const REST_MILLISECONDS = isTelevision ? 200 : 600
const FRAME_MILLISECONDS = 900
const MOMENTS = 8
const FIELDS = "synopsis,maturity_rating,release_year,duration_ms,genres,seasons,episodes,is_on_my_list"
/** The header's height and a margin, in rem. */
const TOP = 4.5
/** @type {{card: HTMLElement, rest: AbortController} | undefined} */
let current

/** @param {HTMLElement} card @param {Video} video @param {Extras} extras */
export function peekAt(card, video, extras) {
  const link = /** @type {HTMLElement} */ (card.firstElementChild)
  /** @param {boolean} isPointed */
  function begin(isPointed) {
    if (current?.card === card && !current.rest.signal.aborted) return
    current?.rest.abort()
    const rest = new AbortController()
    const {signal} = rest
    current = {card, rest}
    if (isPointed) card.addEventListener("pointerleave", () => rest.abort(), {signal})
    else link.addEventListener("blur", () => rest.abort(), {signal})
    addEventListener("keydown", ({key}) => key === "Escape" && rest.abort(), {signal})
    // It is an extra, so a failure is not mentioned.
    peek(card, video, extras, isPointed, rest).catch(() => {})
  }
  // Not on entering, which also happens when the page moves under a resting pointer.
  if (!isTelevision) link.addEventListener("pointermove", event => event.pointerType !== "touch" && begin(true))
  link.addEventListener("focus", () => (isTelevision || link.matches(":focus-visible")) && begin(false))
}

/**
 * @param {HTMLElement} card @param {Video} video @param {Extras} extras @param {boolean} isPointed
 * @param {AbortController} rest
 */
async function peek(card, video, {playPath, still}, isPointed, rest) {
  const {signal} = rest
  await pause(REST_MILLISECONDS, signal)
  if (signal.aborted) return
  const title = await askFor("GET", path`/titles/${video.id}`, {season: "current", fields: FIELDS})
  if (signal.aborted || !card.isConnected) return
  const words = [h("span.name", said(video.title)), factsLine(title), synopsis(title)]
  const made = h(isTelevision ? ".card-facts" : ".peek", {"aria-hidden": "true"})
  signal.addEventListener("abort", () => made.remove())
  card.append(made)
  if (isTelevision) return made.append(...words.filter(Boolean))

  const picture = h("span.art", {onclick: () => card.querySelector("a")?.click()}, still())
  made.append(picture, h(".text", isPointed && buttons(video, title, playPath), words))
  made.classList.toggle("pointed", isPointed)
  place(made, card)
  for (const type of ["scroll", "resize"]) addEventListener(type, () => rest.abort(), {signal, capture: true})
  if (video.is_available) await showMoments(video, picture, signal)
}

/** The card's link leads to the same for a keyboard. @param {Video} video @param {any} title @param {string} playPath */
function buttons(video, title, playPath) {
  const all = [
    video.is_available && h("a.button.primary", {href: playPath}, icon("play"), t("Play")), listButton(title),
    h("a.round", {href: path`/title/${video.id}`, title: t("More info")}, icon("info")),
  ].filter(Boolean)
  for (const one of all) one.tabIndex = -1
  return h(".actions", all)
}

/** Over the card, and within the window. @param {HTMLElement} made @param {HTMLElement} card */
function place(made, card) {
  const box = card.getBoundingClientRect()
  const top = TOP * parseFloat(getComputedStyle(document.documentElement).getPropertyValue("font-size"))
  made.style.setProperty("--least", `${box.width * 1.1}px`)
  const {offsetWidth, offsetHeight} = made
  const left = Math.min(Math.max(8, box.x + (box.width - offsetWidth) / 2), document.body.clientWidth - offsetWidth - 8)
  made.style.setProperty("--left", `${left}px`)
  made.style.setProperty("--top", `${Math.max(top, Math.min(box.y - 16, innerHeight - offsetHeight - 8))}px`)
}

/** @param {Video} video @param {HTMLElement} picture @param {AbortSignal} signal */
async function showMoments(video, picture, signal) {
  const {webvtt} = await askFor("GET", path`/titles/${video.id}/preview`)
  const thumbnails = new Thumbnails(await (await fetch(webvtt, {signal})).text(), webvtt)
  const moment = h("span.thumbnail")
  for (let turn = 0; !signal.aborted && picture.isConnected; turn++) {
    // From the first half, which gives nothing away.
    await thumbnails.show(moment, thumbnails.seconds * (0.1 + 0.4 * (turn % MOMENTS) / MOMENTS))
    picture.replaceChildren(moment)
    await pause(isCalm() ? 60_000 : FRAME_MILLISECONDS, signal)
  }
}

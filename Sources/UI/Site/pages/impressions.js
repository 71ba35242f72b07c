// @ts-check
// Reports the home page's cards that were on screen. One report covers some minutes, so that going back and forth
// between the page and its titles counts as one visit, and does not reorder the page.
import {ask} from "../frame/api.js"
import {openedCard, placeOf} from "../frame/origins.js"
import {session} from "../frame/session.js"

/** Shorter than an access token lasts, so that the report of a visit just after a sign-in needs no refresh. */
const VISIT_MILLISECONDS = 240_000
/** The API's limit. */
const MAX_CARDS = 200
const VISIBLE_SHARE = 0.5

class Report {
  /** @type {Map<string, import("../frame/origins.js").Place>} */
  shown = new Map()
  /** @type {Set<string>} */
  opened = new Set()
  timer = setTimeout(send, VISIT_MILLISECONDS)

  /** @param {string} profileID */
  constructor(profileID) {
    this.profileID = profileID
  }
}

/** @type {Report | undefined} */
let pending

function send() {
  if (!pending) return
  const {profileID, shown, opened, timer} = pending
  pending = undefined
  clearTimeout(timer)
  if (!session.token) return
  const body = {profile_id: profileID, shown: [...shown.values()], opened: [...opened]}
  // The page works without them.
  ask("POST", "/home/impressions", body, {takesOldToken: true}).catch(() => {})
}

/** @param {string} profileID */
function reportOf(profileID) {
  if (pending && (pending.profileID !== profileID || pending.shown.size + pending.opened.size >= MAX_CARDS)) send()
  return pending ??= new Report(profileID)
}

/** Returns a function that is given each card of one page. @param {AbortSignal} signal */
export function watchCards(signal) {
  const {profile_id: profileID} = /** @type {any} */ (session.profile)
  const watcher = new IntersectionObserver(entries => {
    for (const {target, intersectionRatio} of entries) {
      const place = intersectionRatio >= VISIBLE_SHARE && placeOf(target)
      if (!place) continue
      watcher.unobserve(target)
      reportOf(profileID).shown.set(`${place.row} ${place.video_id}`, place)
    }
  }, {threshold: VISIBLE_SHARE})
  signal.addEventListener("abort", () => watcher.disconnect())
  addEventListener("click", event => {
    const id = openedCard(event)?.getAttribute("data-video")
    if (id) reportOf(profileID).opened.add(id)
  }, {signal, capture: true})
  return (/** @type {Element} */ card) => {
    watcher.observe(card)
    return card
  }
}

document.addEventListener("visibilitychange", () => document.hidden && send())
addEventListener("pagehide", send)

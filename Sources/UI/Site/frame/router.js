// Shows the page that the address names, without loading the document anew.
import {leaveFullscreen} from "../player/fullscreen.js"
import {isTelevision} from "../tv/layout.js"
import {exitApp, keyName, registerMediaKeys} from "../tv/remote.js"
import {ask} from "./api.js"
import {brand} from "./brand.js"
import {fill, h, kept} from "./dom.js"
import {rememberFocus, restoreFocus} from "./focus-memory.js"
import {firstStop, steerByArrows} from "./focus.js"
import {form, pinField} from "./forms.js"
import {drawHeader} from "./header.js"
import {drawFooter} from "./legal.js"
import {Problem} from "./net.js"
import {failure} from "./problems.js"
import {lockAtLaunch, needsPIN, unlockOffline} from "./profile-lock.js"
import {continueOffline, renew, session, watchAs} from "./session.js"
import {loadTexts, speak, t} from "./texts.js"

/** What comes sooner would only flash. */
const SKELETON_MILLISECONDS = 150
const main = document.querySelector("main")
/** Televisions and installed apps stay open for weeks. After this long, going home loads the current release. */
const MAX_AGE_MILLISECONDS = 86_400_000
const loadedAt = Date.now()
const historyDepth = () => history.state?.depth ?? 0
const root = document.documentElement
/** Whether `main` shows the server's storefront. It stays until the visitor turns out to be signed in. */
const showsStorefront = () => root.dataset.kind === "public" && !isTelevision
let pages, visit, shownDepth, isUndoingBack = false

export function start(list) {
  pages = list
  speak()
  paint(kept.get("theme"))
  if (!showsStorefront()) history.scrollRestoration = "manual"
  addEventListener("popstate", followHistory)
  addEventListener("keydown", followBackKey)
  addEventListener("pageshow", event => event.persisted && location.reload())
  addEventListener("click", event => {
    const link = event.target.closest("a[href^='/']")
    if (!link || event.ctrlKey || event.metaKey || event.shiftKey || needsDocument(link)) return
    event.preventDefault()
    go(link.href)
  })
  steerByArrows()
  registerMediaKeys()
  return reload()
}

/** A legal page scrolls as any document does. */
export function startArticle() {
  paint(kept.get("theme"))
  addEventListener("keydown", event => {
    if (keyName(event) !== "GoBack") return
    event.preventDefault()
    history.back()
  })
}

/** The server writes the legal pages and the storefront. */
function needsDocument({pathname}) {
  const isSignedOut = !session.token && !session.profile
  return showsStorefront() || pathname.startsWith("/legal/") || isSignedOut && /^\/($|title\/)/.test(pathname)
}

function followBackKey(event) {
  if (keyName(event) !== "GoBack") return
  event.preventDefault()
  const dialog = document.querySelector("dialog[open]")
  if (dialog) dialog.close()
  else if (historyDepth() || session.profile && location.pathname !== "/") back("/")
  else exitApp()
}

/** Some televisions and phones go back in the history without sending a key. That too only closes an open dialog. */
function followHistory() {
  const dialog = document.querySelector("dialog[open]")
  const wasUndone = isUndoingBack && historyDepth() === shownDepth
  isUndoingBack = dialog !== null && historyDepth() === shownDepth - 1
  if (isUndoingBack) {
    dialog.close()
    history.forward()
  } else if (isTelevision && session.token && location.pathname === "/sign-in") {
    // After a sign-in by password, the code screen is still in the history.
    go("/", {replace: true})
  } else if (!wasUndone) {
    reload()
  }
}

function parseURL(address) {
  try { return new URL(address, location.origin) } catch { return null }
}

export function paint(theme) {
  kept.set("theme", theme)
  document.documentElement.dataset.theme = isTelevision ? "dark" : theme ?? ""
}

/** An address of another site leads home. */
export function go(address, {replace = false} = {}) {
  const wanted = parseURL(address)
  const url = wanted?.origin === location.origin && wanted.protocol === location.protocol ? wanted.origin + wanted.pathname + wanted.search : "/"
  const depth = historyDepth()
  history.replaceState({...history.state, depth, top: scrollY, focus: rememberFocus()}, "")
  if (replace) history.replaceState({depth}, "", url)
  else history.pushState({depth: depth + 1}, "", url)
  reload()
}

/** Shows the same page with new data, at the same place. */
export function redraw() {
  history.replaceState({...history.state, top: scrollY, focus: rememberFocus()}, "")
  return reload()
}

export function back(otherwise) {
  if (historyDepth()) history.back()
  else go(otherwise, {replace: true})
}

/** Another value after each navigation. */
export const currentVisit = () => visit

export async function reload() {
  visit?.abort()
  shownDepth = historyDepth()
  const {signal} = visit = new AbortController()
  const [, first, id] = location.pathname.split("/")
  const page = pages[`/${first}${id ? "/" : ""}`]
  if (showsStorefront() && await isVisitor()) return root.classList.remove("returning")
  await loadTexts()
  const timer = setTimeout(() => signal.aborted || frame(page, skeleton(page?.skeleton)), SKELETON_MILLISECONDS)
  let content
  try {
    if (!page) throw new Problem("not-found")
    const door = await doorBefore(page).catch(problem => {
      if (!(page.worksOffline && problem.isPassing && continueOffline())) throw problem
    })
    // The profile may have another language.
    await loadTexts()
    if (signal.aborted) return
    if (door) return go(`${door}?next=${encodeURIComponent(location.pathname + location.search)}`, {replace: true})
    content = page.needs === "profile" && needsPIN(session.profile) ? offlinePIN(session.profile)
      : await page.show({id: decodeURIComponent(id ?? ""), query: new URLSearchParams(location.search), signal})
    if (page === pages["/"] && !signal.aborted && Date.now() - loadedAt > MAX_AGE_MILLISECONDS) location.reload()
  } catch (problem) {
    if (problem.kind === "pin" && !signal.aborted) return go(`/profiles?next=${encodeURIComponent(location.pathname + location.search)}`, {replace: true})
    const isLaunch = page === pages["/"] && !historyDepth() && !signal.aborted
    if (isLaunch && problem.isPassing && continueOffline()) return go("/downloads", {replace: true})
    content = [h("h1.unseen", brand.name), failure(problem, reload)]
  } finally {
    clearTimeout(timer)
  }
  if (signal.aborted) return
  frame(page, content)
  const heading = main.querySelector("h1")
  document.title = [...new Set([heading?.textContent.slice(0, 80), brand.name])].filter(Boolean).join(" · ")
  if (heading) heading.tabIndex = -1
  scrollTo(0, history.state?.top ?? 0)
  const usual = isTelevision && !page?.isScreen ? firstStop() : heading
  ;(main.querySelector("[autofocus]") ?? usual)?.focus({preventScroll: true})
  if (history.state?.focus) await restoreFocus(history.state.focus)
}

/** If no node can tell, it goes by whether somebody has watched in this browser. */
const isVisitor = () => !session.token && renew().then(() => false, () => !kept.get("last viewer"))

/** The page that somebody has to pass first, if there is one. */
async function doorBefore(page) {
  if (!page.needs || page.worksOffline && session.profile) return
  try {
    if (!session.token) await renew()
  } catch (problem) {
    if (problem.kind === "signed-out") return "/sign-in"
    throw problem
  }
  if (page.needs === "account" || session.profile) return
  const known = (await ask("GET", "/profiles")).profiles.find(one => one.profile_id === kept.get("profile"))
  if (needsPIN(known)) await lockAtLaunch(known)
  if (!known || needsPIN(known)) return "/profiles"
  watchAs(known)
}

/** For a launch without a network, which continues as the last profile. */
const offlinePIN = profile => h(".state", h("h1", t("Enter the PIN for {0}", profile.name)),
  form(pinField({autofocus: true}), t("Unlock"), ({pin}) => unlockOffline(profile, pin).then(reload)))

function frame(page, content) {
  for (const dialog of document.querySelectorAll("dialog")) dialog.close()
  document.body.classList.toggle("screen", page?.isScreen === true)
  if (!page?.isScreen) leaveFullscreen()
  drawHeader(page?.needs === "profile" && session.profile)
  drawFooter()
  fill(main, content)
  root.dataset.kind = ""
  history.scrollRestoration = "manual"
}

function skeleton(kind) {
  const cards = count => Array.from({length: count}, () => h(".card", h(".art.bone")))
  const parts = {rows: [h(".billboard.bone"), h(".row", h(".track", cards(16)))], grid: h(".page", h(".bone.heading"), h(".grid", cards(24)))}
  return h(".skeleton", {role: "progressbar", "aria-label": t("Loading")}, parts[kind] ?? h(".spinner"))
}

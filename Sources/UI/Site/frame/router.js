// Shows the page that the address names, without loading the document anew.
import {ask} from "./api.js"
import {fill, h, kept} from "./dom.js"
import {steerByArrows} from "./focus.js"
import {drawHeader} from "./header.js"
import {Problem} from "./net.js"
import {failure} from "./problems.js"
import {renew, session, watchAs} from "./session.js"
import {speak, t} from "./texts.js"

/** What comes sooner would only flash. */
const SKELETON_MILLISECONDS = 150
const main = document.querySelector("main")
let pages, visit

export function start(list) {
  pages = list
  speak()
  paint(kept.get("theme"))
  history.scrollRestoration = "manual"
  addEventListener("popstate", reload)
  addEventListener("pageshow", event => event.persisted && location.reload())
  addEventListener("click", event => {
    const link = event.target.closest("a[href^='/']")
    if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return
    event.preventDefault()
    go(link.href)
  })
  steerByArrows()
  reload()
}

export function paint(theme) {
  kept.set("theme", theme)
  document.documentElement.dataset.theme = theme ?? ""
}

/** An address of another site leads home. */
export function go(address, {replace = false} = {}) {
  const wanted = URL.parse(address, location.origin)
  const url = wanted?.origin === location.origin && wanted.protocol === location.protocol ? wanted.origin + wanted.pathname + wanted.search : "/"
  const depth = history.state?.depth ?? 0
  history.replaceState({depth, top: scrollY}, "")
  if (replace) history.replaceState({depth}, "", url)
  else history.pushState({depth: depth + 1}, "", url)
  reload()
}

export function back(otherwise) {
  if (history.state?.depth) history.back()
  else go(otherwise, {replace: true})
}

export async function reload() {
  visit?.abort()
  const {signal} = visit = new AbortController()
  const [, first, id] = location.pathname.split("/")
  const page = pages[`/${first}${id ? "/" : ""}`]
  const timer = setTimeout(() => signal.aborted || frame(page, skeleton(page?.skeleton)), SKELETON_MILLISECONDS)
  let content
  try {
    if (!page) throw new Problem("not-found")
    const door = await doorBefore(page)
    if (signal.aborted) return
    if (door) return go(`${door}?next=${encodeURIComponent(location.pathname + location.search)}`, {replace: true})
    content = await page.show({id: decodeURIComponent(id ?? ""), query: new URLSearchParams(location.search), signal})
  } catch (problem) {
    content = [h("h1.unseen", "Marquee"), failure(problem, reload)]
  } finally {
    clearTimeout(timer)
  }
  if (signal.aborted) return
  frame(page, content)
  const heading = main.querySelector("h1")
  document.title = [...new Set([heading?.textContent.slice(0, 80), "Marquee"])].filter(Boolean).join(" · ")
  if (heading) heading.tabIndex = -1
  scrollTo(0, history.state?.top ?? 0)
  ;(main.querySelector("[autofocus]") ?? heading)?.focus({preventScroll: true})
}

/** The page that somebody has to pass first, if there is one. */
async function doorBefore(page) {
  if (!page.needs) return
  try {
    if (!session.token) await renew()
  } catch (problem) {
    if (problem.kind === "signed-out") return "/sign-in"
    throw problem
  }
  if (page.needs === "account" || session.profile) return
  const known = (await ask("GET", "/profiles")).profiles.find(one => one.profile_id === kept.get("profile"))
  if (!known) return "/profiles"
  watchAs(known)
}

function frame(page, content) {
  for (const dialog of document.querySelectorAll("dialog")) dialog.close()
  document.body.classList.toggle("screen", page?.isScreen === true)
  if (!page?.isScreen && document.fullscreenElement) document.exitFullscreen()
  drawHeader(page?.needs === "profile" && session.profile)
  fill(main, content)
}

function skeleton(kind) {
  const cards = count => Array.from({length: count}, () => h(".card", h(".art.bone")))
  const parts = {rows: [h(".billboard.bone"), h(".row", h(".track", cards(16)))], grid: h(".page", h(".bone.heading"), h(".grid", cards(24)))}
  return h(".skeleton", {role: "progressbar", "aria-label": t("Loading")}, parts[kind] ?? h(".spinner"))
}

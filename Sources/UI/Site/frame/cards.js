// Titles as pictures: alone, in rows that scroll, in grids that grow.
import {apiNode, path, query} from "./api.js"
import {fill, h, icon, iconButton, isCalm, said} from "./dom.js"
import {peekAt} from "./peek.js"
import {failure} from "./problems.js"
import {language, t, timeLeft} from "./texts.js"

/** Those that the nodes store. Asking only for these lets a window of another size reuse the cached images. */
const IMAGE_WIDTHS = [160, 320, 640, 960, 1280, 1920]

/**
 * The first of these kinds of artwork that the title has; it fades in over what stands in its place.
 * `posterURL` is the API's. Its version holds for all kinds and names their language, so the browser keeps the image.
 * @param {string} id @param {string[]} kinds @param {number} width
 * @param {{isEager?: boolean, posterURL?: string}} [options]
 */
export function artwork(id, kinds, width, {isEager = false, posterURL} = {}) {
  const version = posterURL?.match(/^\/api\/v1\/titles\/[^/]+\/artwork\/poster(\/\w+)$/)?.[1] ?? ""
  const pixels = IMAGE_WIDTHS.find(one => one >= width * devicePixelRatio) ?? IMAGE_WIDTHS.at(-1)
  const wish = query({width: pixels, language: !version && language !== "en" ? language : null})
  const left = [...kinds, kinds.at(-1)]
  const next = () => {
    if (!left.length) return image.remove()
    image.dataset.kind = left.shift()
    image.src = apiNode() + path`/api/v1/titles/${id}/artwork/${image.dataset.kind}` + `${version}?${wish}`
  }
  const image = h("img", {alt: "", loading: isEager ? "eager" : "lazy", decoding: "async", onload: () => image.classList.add("loaded"), onerror: next})
  next()
  return image
}

export function watchPath(id, episode, isDownload = false) {
  const values = query({episode, download: isDownload ? 1 : null})
  return path`/watch/${id}` + (values && `?${values}`)
}

/** How much is left of a card of Continue Watching; nothing for an episode that is not begun. */
export const remaining = ({position_ms, remaining_ms}) => position_ms > 0 && remaining_ms > 0 && timeLeft(remaining_ms)

/** `video` is a card of the API's. One with progress is wide, and plays at once. */
export function card(video, {words = said(video.title), action, href} = {}) {
  const isBegun = video.progress_percent !== undefined
  const width = Math.max(160, innerWidth / 9)
  const picture = (kinds, pixels) => artwork(video.id, kinds, pixels, {posterURL: video.artwork})
  const link = h("a", {href: href || (isBegun && video.is_available ? watchPath(video.id) : path`/title/${video.id}`)},
    h(video.rank ? "span.art.ranked" : "span.art", isBegun ? picture(["thumbnail", "poster"], 2 * width) : picture(["poster"], width),
      video.rank && h("span.rank", {"aria-hidden": "true"}, video.rank),
      isBegun && h("span.disc", icon("play")),
      video.position_ms > 0 && h("span.progress", {"--done": `${video.progress_percent}%`})),
    h("span.name", words), video.has_new_episode && h("span.new", t("New episode")),
    h("span.facts", [video.episode, remaining(video),
      video.is_available ? video.release_year : t("Coming soon")].filter(Boolean).join(" · ")))
  const made = h(`li.card${isBegun ? ".wide" : ""}`, {"data-video": video.id}, link, action?.(() => leave(made)))
  peekAt(made, video, {playPath: href || watchPath(video.id), still: () => picture(["thumbnail", "poster"], 3 * width)})
  return made
}

/** Takes an item out of its list, and leaves the focus nearby. */
export function leave(item) {
  const list = item.parentElement
  ;((item.nextElementSibling ?? item.previousElementSibling)?.querySelector("a, button") ?? document.querySelector("h1"))?.focus()
  item.remove()
  if (!list.children.length) list.dispatchEvent(new Event("emptied", {bubbles: true}))
}

const nextPages = new WeakMap()

/** Adds the next page to a list that `grow` has filled. False if it has none. */
export async function loadMore(list) {
  const load = nextPages.get(list)
  await load?.()
  return nextPages.get(list) !== load
}

/**
 * Fills a list with `page.items`, and with more as its end comes into view. `more(cursor)` gives the next `{items, cursor}`.
 */
export function grow(list, page, more) {
  list.append(...page.items)
  nextPages.delete(list)
  if (!page.cursor) return list
  const fetchNext = async () => {
    try {
      grow(list, await more(page.cursor), more)
    } catch (problem) {
      const item = h("li.failed", failure(problem, () => {
        item.remove()
        fetchNext()
      }))
      list.append(item)
    }
  }
  let loading
  const load = () => {
    watcher.disconnect()
    return loading ??= fetchNext()
  }
  const watcher = new IntersectionObserver(entries => entries.some(entry => entry.isIntersecting) && load(), {rootMargin: "600px", scrollMargin: "600px"})
  nextPages.set(list, load)
  if (page.items.length) watcher.observe(page.items.at(-1))
  else load()
  return list
}

/** `id` is the API's. */
export function row(id, heading, page, more) {
  const track = grow(h("ul.track", {"data-row": id}), page, more)
  const turn = (side, label, pages) => iconButton(side, label,
    () => track.scrollBy({left: pages * track.clientWidth * 0.8, behavior: isCalm() ? "auto" : "smooth"}), {tabindex: -1})
  const [earlier, later] = [turn("left", t("Scroll left"), -1), turn("right", t("Scroll right"), 1)]
  const mind = () => {
    earlier.hidden = track.scrollLeft < 8
    later.hidden = track.scrollLeft + track.clientWidth > track.scrollWidth - 8
  }
  const made = h("section.row", {onpointerenter: mind, onemptied: () => made.remove()}, h("h2", heading), track, earlier, later)
  track.addEventListener("scroll", mind, {passive: true})
  return made
}

/** `empty` stands in its place while it has nothing. */
export function listOr(empty, list, page, more) {
  const made = h("div", {onemptied: () => fill(made, empty)})
  return fill(made, page.items.length || page.cursor ? grow(list, page, more) : empty)
}

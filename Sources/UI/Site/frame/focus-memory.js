// @ts-check
// Back returns to the link that was followed. The page is drawn anew by then, and its rows may have changed.
import {loadMore} from "./cards.js"

/**
 * @typedef {object} FocusMemory
 * @property {string | null} href
 * @property {string} list The heading of its row, or the class of its grid; empty outside both.
 * @property {number} index In that list.
 * @property {number} x
 * @property {number} y
 */

const LISTS = "main .track, main .grid"

/** @param {Element | null} list */
const nameOf = list => list?.closest(".row")?.querySelector("h2")?.textContent ?? list?.className ?? ""

/** @returns {FocusMemory | undefined} */
export function rememberFocus() {
  const link = document.activeElement
  if (!link?.matches("main a")) return
  const list = link.closest(LISTS)
  const index = [...list?.children ?? []].findIndex(item => item.contains(link))
  const {x, y} = link.getBoundingClientRect()
  return {href: link.getAttribute("href"), list: nameOf(list), index, x, y}
}

/** Focuses the link, or the card that has taken its place, where it was on the screen. @param {FocusMemory} memory */
export async function restoreFocus({href, list: name, index, x, y}) {
  const before = document.activeElement
  const list = [...document.querySelectorAll(LISTS)].find(one => nameOf(one) === name)
  while (list?.isConnected && list.children.length <= index) {
    if (!await loadMore(list)) break
  }
  const links = [...(list ?? document.querySelector("main"))?.querySelectorAll("a") ?? []]
  const link = links.find(one => one.getAttribute("href") === href) ?? (list && (links[index] ?? links.at(-1)))
  if (!link?.isConnected || document.activeElement !== before) return
  const box = link.getBoundingClientRect()
  list?.scrollBy(box.x - x, 0)
  scrollBy(0, box.y - y)
  link.focus({preventScroll: true})
  link.scrollIntoView({block: "nearest", inline: "nearest"})
}

// @ts-check
// An ordered list of titles, with a search that adds to it.
import {fill, h, iconButton} from "../frame/dom.js"
import {field} from "../frame/forms.js"
import {ask} from "../staff/api.js"
import {hint} from "../staff/parts.js"
import {button, query} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

const MAX_MATCHES = 4

/** @param {Json} title */
const label = ({title, video_id, hidden_because}) => h("span.text", h("bdi.name", title),
  h("span.facts", video_id, hidden_because && ` · hidden: ${hidden_because}`))

/** @param {Json} entry Of the catalogue. */
function obstacle({status, is_available, is_taken_down}) {
  if (is_taken_down) return "taken down"
  if (status !== "live") return "not published"
  return is_available ? undefined : "no video"
}

/** @param {Json[]} initial */
export function titlePicker(initial) {
  const chosen = [...initial]
  /** @type {Json[]} */
  let found = []
  let searches = 0
  const list = h("ol.lines.picked", {"aria-label": "Chosen titles"})
  const matches = h("ul.lines", {"aria-label": "Matching titles"})
  const finder = field("Find titles to add", "", {
    type: "search", required: false, maxlength: 128,
    oninput: (/** @type {{target: HTMLInputElement}} */ {target}) => search(target.value.trim()),
    onkeydown: (/** @type {KeyboardEvent} */ event) => event.key === "Enter" && event.preventDefault(),
  })
  const ids = () => chosen.map(title => title.video_id)

  /** @param {string} q */
  async function search(q) {
    const turn = ++searches
    /** @type {Json} */
    const answer = await ask("GET", `/api/v1/catalog-entries?${query({q})}`).catch(error => ({error}))
    if (turn !== searches) return
    if (answer.error) return fill(matches, h("li.alert", answer.error.message))
    found = answer.titles.map((/** @type {Json} */ entry) => ({...entry, hidden_because: obstacle(entry)}))
    draw()
  }

  /** @param {number} index @param {number} step */
  function move(index, step) {
    if (!chosen[index + step]) return
    chosen.splice(index + step, 0, ...chosen.splice(index, 1))
    draw()
    list.children[index + step].querySelectorAll("button")[step < 0 ? 0 : 1].focus()
  }

  /** @param {Json} title */
  function toggle(title) {
    if (chosen.includes(title)) chosen.splice(chosen.indexOf(title), 1)
    else chosen.push(title)
    draw()
    finder.querySelector("input").focus({preventScroll: true})
  }

  function draw() {
    fill(list, chosen.map((title, index) => h("li", label(title),
      iconButton("left", `Move ${title.title} up`, () => move(index, -1)),
      iconButton("right", `Move ${title.title} down`, () => move(index, 1)),
      iconButton("close", `Remove ${title.title}`, () => toggle(title)))))
    const offered = found.filter(title => !ids().includes(title.video_id)).slice(0, MAX_MATCHES)
    fill(matches, offered.map(title => h("li", label(title), button("Add", title.title, () => toggle(title)))),
      !offered.length && h("li", hint("No other title matches.")))
  }

  draw()
  search("")
  return {element: h(".stack", list, finder, matches), ids}
}

// @ts-check
// What the billboard and a card's preview both show of a title.
import {askFor, path} from "./api.js"
import {h, relabel, said} from "./dom.js"
import {notice} from "./notice.js"
import {orSay} from "./problems.js"
import {genre, length, t} from "./texts.js"

/**
 * @typedef {object} Title
 * @property {string} video_id
 * @property {string} [synopsis]
 * @property {string} [maturity_rating]
 * @property {number} [release_year]
 * @property {number} [duration_ms]
 * @property {string[]} [genres]
 * @property {number[]} [seasons]
 * @property {unknown[]} [episodes]
 * @property {boolean} [is_on_my_list]
 */

/** @param {Title} title */
function extent({seasons = [], episodes = [], duration_ms}) {
  const count = seasons.filter(Boolean).length
  if (count > 1) return t("{0} seasons", count)
  return episodes.length > 1 ? t("{0} episodes", episodes.length) : duration_ms && length(duration_ms)
}

/** @param {Title} title */
export function factsLine(title) {
  const facts = [title.release_year, extent(title), title.genres?.slice(0, 3).map(genre).join(" · ")]
  return h("p.facts", facts.filter(Boolean).map(fact => h("span", said(fact))),
    title.maturity_rating && h("span.rating", title.maturity_rating))
}

/** @param {Title} title */
export const synopsis = title => title.synopsis && h("p.synopsis", {dir: "auto"}, title.synopsis)

/** @param {Title} title @returns {HTMLElement} */
export function listButton(title) {
  const draw = () => title.is_on_my_list ? relabel(button, "check", t("Remove from My List"))
    : relabel(button, "plus", t("Add to My List"))
  const button = h("button.round", {onclick: orSay(async () => {
    const isOn = !title.is_on_my_list
    await askFor(isOn ? "PUT" : "DELETE", path`/my-list/${title.video_id}`)
    title.is_on_my_list = isOn
    notice(isOn ? t("Added to My List") : t("Removed from My List"))
    draw()
  })})
  return draw()
}

// One title, large: the head of the home page and of its own.
import {askFor, path, tellFor} from "../frame/api.js"
import {artwork, watchPath} from "../frame/cards.js"
import {h, icon, iconButton, relabel, said} from "../frame/dom.js"
import {notice} from "../frame/notice.js"
import {orSay} from "../frame/problems.js"
import {genre, length, t} from "../frame/texts.js"

/** The cards of what the profile has begun; none where they cannot be had. */
export const begunTitles = () => askFor("GET", "/home/rows/continue_watching", {whole: true}).then(row => row.videos, () => [])

function playButtons(id, begun) {
  const play = words => h("a.button.primary", {href: watchPath(id)}, icon("play"), words)
  if (!begun) return play(h("span", t("Play")))
  return [play(begun.episode ? [h("span.full", t("Resume {0}", begun.episode)), h("span.brief", t("Resume"))] : h("span", t("Resume"))),
    h("a.round", {href: `${watchPath(id)}?anew`, "aria-label": t("From the beginning"), title: t("From the beginning")}, icon("again"))]
}

/** `title` is all that the API has of it; `level` is the heading's. `actions` stay on one line; `aside` goes below them if it must. */
export function billboard(title, {level, eyebrow, actions, aside, begun}) {
  const id = title.video_id, name = title.title ?? id
  const seasons = title.seasons?.filter(Boolean).length ?? 0
  const extent = seasons > 1 ? t("{0} seasons", seasons) : title.episodes?.length > 1 ? t("{0} episodes", title.episodes.length)
    : title.duration_ms && length(title.duration_ms)
  const options = {isEager: true, posterURL: title.artwork?.poster}
  const backdrop = artwork(id, ["backdrop", "poster"], innerWidth, options)
  backdrop.addEventListener("load", () => backdrop.parentElement.dataset.kind = backdrop.dataset.kind)
  const logo = artwork(id, ["logo"], 480, options)
  logo.classList.add("title-logo")
  logo.addEventListener("error", () => logo.remove())
  return h("section.billboard",
    h(".backdrop", backdrop),
    h(".cover.art", artwork(id, ["poster"], 400, options)),
    h(".words", eyebrow && h("p.eyebrow", eyebrow), logo, h(level + (name.length > 28 ? ".long" : ""), said(name)),
      h("p.facts", [title.release_year, extent, title.genres?.slice(0, 3).map(genre).join(" · ")].filter(Boolean).map(fact => h("span", said(fact))),
        title.maturity_rating && h("span.rating", title.maturity_rating)),
      title.synopsis && h("p.synopsis", {dir: "auto"}, title.synopsis),
      begun && h("p.facts", h("span.progress", {"--done": `${begun.progress_percent}%`}),
        begun.episode && h("span.brief", begun.episode), t("{0}% watched", begun.progress_percent)),
      h(".offers",
        h(begun ? ".actions.begun" : ".actions", title.is_available ? playButtons(id, begun) : h("span.button.still", h("span", t("Coming soon"))), actions),
        aside)))
}

export function listButton(title) {
  const draw = () => relabel(button, title.is_on_my_list ? "check" : "plus", title.is_on_my_list ? t("Remove from My List") : t("Add to My List"))
  const button = h("button.round", {onclick: orSay(async () => {
    const isOn = !title.is_on_my_list
    await askFor(isOn ? "PUT" : "DELETE", path`/my-list/${title.video_id}`)
    title.is_on_my_list = isOn
    notice(isOn ? t("Added to My List") : t("Removed from My List"))
    draw()
  })})
  return draw()
}

export function thumbButtons(title) {
  const buttons = [["up", t("I like this")], ["down", t("Not for me")]].map(([thumb, label]) => iconButton(thumb, label, orSay(async () => {
    const address = path`/ratings/${title.video_id}`, isBack = title.thumb === thumb
    await (isBack ? askFor("DELETE", address) : tellFor("PUT", address, {thumb}))
    title.thumb = isBack ? undefined : thumb
    for (const button of buttons) button.setAttribute("aria-pressed", button.value === title.thumb)
  }), {value: thumb, "aria-pressed": String(title.thumb === thumb)}))
  return buttons
}

// One title, large: the head of the home page and of its own.
import {askFor, path, tellFor} from "../frame/api.js"
import {artwork, remaining, watchPath} from "../frame/cards.js"
import {h, icon, iconButton, said} from "../frame/dom.js"
import {orSay} from "../frame/problems.js"
import {t} from "../frame/texts.js"
import {factsLine, synopsis} from "../frame/title-parts.js"

/** The cards of what the profile has begun; none where they cannot be had. */
export const begunTitles = () => askFor("GET", "/home/rows/continue_watching", {whole: true}).then(row => row.videos, () => [])

function playButtons(id, begun) {
  const play = words => h("a.button.primary", {href: watchPath(id)}, icon("play"), words)
  if (!begun) return play(h("span", t("Play")))
  if (!begun.position_ms && begun.episode) return play([h("span.full", t("Play {0}", begun.episode)), h("span.brief", t("Play"))])
  return [play(begun.episode ? [h("span.full", t("Resume {0}", begun.episode)), h("span.brief", t("Resume"))] : h("span", t("Resume"))),
    h("a.round", {href: `${watchPath(id)}?anew`, "aria-label": t("From the beginning"), title: t("From the beginning")}, icon("again"))]
}

function progressLine(begun) {
  const isBegun = begun.position_ms > 0
  return (isBegun || begun.has_new_episode) && h("p.facts", begun.has_new_episode && h("span.new", t("New episode")),
    isBegun && h("span.progress", {"--done": `${begun.progress_percent}%`}),
    begun.episode && h("span.brief", begun.episode), remaining(begun))
}

/** `title` is all that the API has of it; `level` is the heading's. `actions` stay on one line; `aside` goes below them if it must.
 * `reminder` is a button for a title that is coming. */
export function billboard(title, {level, eyebrow, actions, aside, begun, reminder}) {
  const id = title.video_id, name = title.title ?? id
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
      factsLine(title), synopsis(title), begun && progressLine(begun), reminder && h("p.facts", t("Coming soon")),
      h(".offers",
        h(begun ? ".actions.begun" : ".actions", title.is_available ? playButtons(id, begun) : reminder || h("span.button.still", h("span", t("Coming soon"))), actions),
        aside)))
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

// What a profile has put aside, rated and watched.
import {askFor, path} from "../frame/api.js"
import {artwork, card, leave, listOr} from "../frame/cards.js"
import {h, iconButton, said} from "../frame/dom.js"
import {orSay, state} from "../frame/problems.js"
import {date, t} from "../frame/texts.js"

const find = () => h("a.button.primary", {href: "/browse"}, t("Find something to watch"))

export async function myList() {
  const pages = (list, button) => async cursor => {
    const {videos, next_cursor} = await askFor("GET", list, {cursor})
    const action = video => gone => iconButton(...button(video), orSay(async () => {
      await askFor("DELETE", list + path`/${video.id}`)
      gone()
    }))
    return {items: videos.map(video => card(video, {action: action(video)})), cursor: next_cursor}
  }
  const listed = pages("/my-list", video => ["close", t("Remove {0} from My List", video.title)])
  const rated = pages("/ratings", video => [video.thumb, t("Take back your rating of {0}", video.title)])
  const [list, ratings] = await Promise.all([listed(), rated()])
  return h(".page", h("h1", t("My List")),
    listOr(state("plus", t("Your list is empty"), h("p", t("Add titles with the plus, and they’ll wait for you here.")), find()), h("ul.grid"), list, listed),
    h("h2", t("Your ratings")),
    listOr(h("p.hint", t("Give titles a thumb, and we’ll know better what to show you.")), h("ul.grid.rated"), ratings, rated))
}

export async function viewingHistory() {
  const shown = new Set()
  const line = one => h("li",
    h("span.art", artwork(one.video_id, ["poster"], 80)),
    h("span.text", h("a.name", {href: path`/title/${one.video_id}`}, said(one.title ?? one.video_id)),
      h("span.facts", [one.episode, date(one.at_ms), one.completed && t("Finished")].filter(Boolean).join(" · "))),
    h("button.button", {"aria-label": t("Remove {0} from your history", one.title ?? one.video_id), onclick: orSay(async ({currentTarget}) => {
      await askFor("DELETE", path`/history/${one.video_id}`)
      leave(currentTarget.parentElement)
    })}, t("Remove")))
  const page = async cursor => {
    const {viewings, next_cursor} = await askFor("GET", "/history", {cursor})
    // A title is forgotten as a whole, so it stands once.
    return {items: viewings.filter(one => !shown.has(one.video_id) && shown.add(one.video_id)).map(line), cursor: next_cursor}
  }
  return h(".page.narrow", h("h1", t("History")), listOr(state("film", t("Nothing watched yet"), find()), h("ul.lines"), await page(), page))
}

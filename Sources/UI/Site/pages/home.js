import {askFor, path} from "../frame/api.js"
import {card, row} from "../frame/cards.js"
import {h, icon, iconButton, said} from "../frame/dom.js"
import {orSay, state} from "../frame/problems.js"
import {t} from "../frame/texts.js"
import {listButton} from "../frame/title-parts.js"
import {warmUp} from "../player/start.js"
import {billboard} from "./billboard.js"
import {watchCards} from "./impressions.js"
import {reminderButton} from "./news.js"
import {titleDetails} from "./title-details.js"

export async function home({signal}) {
  warmUp()
  const {rows, billboard: chosen, next_cursor} = await askFor("GET", "/home", {whole: true})
  const heading = h("h1.unseen", t("Home"))
  if (!rows.length) return [heading, state("film", t("The lights aren’t on yet"), h("p", t("There’s nothing here for this profile so far. Come back soon.")),
    h("a.button", {href: "/profiles"}, t("Switch profile")))]
  // An overloaded node sends only the first rows.
  const rest = next_cursor && h("p.state", h("a.button", {href: "/"}, t("Show everything")))
  const watch = watchCards(signal)
  const featured = await feature(rows, chosen)
  return [heading, featured && watch(featured), h(".rows", rows.map(given => shelf(given, watch))), rest]
}

/** The server's choice. Where nothing is new to the profile, a title that it has begun or that is coming. */
async function feature(rows, chosen) {
  const named = id => rows.find(one => one.id === id)
  const from = chosen ? named(chosen.row) : named("continue_watching") ?? named("coming_soon")
  const id = chosen?.video_id ?? from?.videos[0].id
  const video = from?.videos.find(one => one.id === id)
  const title = id && await titleDetails(id).catch(() => video && {...video, video_id: id})
  if (!title) return null
  const more = h("a.button.more", {href: path`/title/${id}`, "aria-label": t("More info")},
    icon("info"), h("span", t("More info")))
  const begun = named("continue_watching")?.videos.find(one => one.id === id)
  const made = billboard(title, {
    level: "h2", eyebrow: said(from?.title ?? chosen.label), begun, actions: [more, listButton(title)],
    reminder: await reminderButton(title),
  })
  Object.assign(made.dataset, {row: "billboard", video: id})
  return made
}

function shelf(given, watch) {
  const hide = video => leave => iconButton("close", t("Remove {0} from this row", video.title), orSay(async () => {
    await askFor("DELETE", path`/continue-watching/${video.id}`)
    leave()
  }))
  const page = ({videos, next_cursor}) => ({
    items: videos.map(video => watch(card(video, {action: given.id === "continue_watching" ? hide(video) : null}))), cursor: next_cursor,
  })
  return row(given.id, said(given.title), page(given), async cursor => page(await askFor("GET", path`/home/rows/${given.id}`, {cursor})))
}

import {askFor, path} from "../frame/api.js"
import {card, row} from "../frame/cards.js"
import {h, icon, iconButton, said} from "../frame/dom.js"
import {orSay, state} from "../frame/problems.js"
import {genre, t} from "../frame/texts.js"
import {warmUp} from "../player/start.js"
import {billboard, listButton} from "./billboard.js"
import {titleDetails} from "./title-details.js"

export async function home() {
  warmUp()
  const {rows, billboard: chosen, next_cursor} = await askFor("GET", "/home")
  const heading = h("h1.unseen", t("Home"))
  if (!rows.length) return [heading, state("film", t("The lights aren’t on yet"), h("p", t("There’s nothing here for this profile so far. Come back soon.")),
    h("a.button", {href: "/profiles"}, t("Switch profile")))]
  // An overloaded node sends only the first rows.
  const rest = next_cursor && h("p.state", h("a.button", {href: "/"}, t("Show everything")))
  return [heading, await feature(rows, chosen), h(".rows", rows.map(shelf)), rest]
}

/** The editors' choice, or else the first title that can be played and is not begun. */
async function feature(rows, chosen) {
  const all = rows.flatMap(from => from.videos.map(video => ({video, from})))
  const begun = rows.find(one => one.id === "continue_watching")?.videos ?? []
  const progress = id => begun.find(video => video.id === id)
  const playable = all.filter(({video}) => video.is_available)
  const {video, from} = playable.find(one => !progress(one.video.id)) ?? playable[0] ?? all[0]
  const featured = chosen && await titleDetails(chosen.video_id).catch(() => null)
  const title = featured ?? await titleDetails(video.id).catch(() => ({...video, video_id: video.id}))
  const more = h("a.button.more", {href: path`/title/${title.video_id}`, "aria-label": t("More info")},
    icon("info"), h("span", t("More info")))
  const eyebrow = featured ? said(chosen.label) : rowName(from)
  return billboard(title, {level: "h2", eyebrow, begun: progress(title.video_id), actions: [more, listButton(title)]})
}

function shelf(given) {
  const hide = video => leave => iconButton("close", t("Remove {0} from this row", video.title), orSay(async () => {
    await askFor("DELETE", path`/continue-watching/${video.id}`)
    leave()
  }))
  const page = ({videos, next_cursor}) => ({
    items: videos.map(video => card(video, {action: given.id === "continue_watching" ? hide(video) : null})), cursor: next_cursor,
  })
  return row(rowName(given), page(given), async cursor => page(await askFor("GET", path`/home/rows/${given.id}`, {cursor})))
}

function rowName({id, title}) {
  if (id.startsWith("collection_")) return said(title)
  if (id.startsWith("because_you_watched_")) return t("Because You Watched: {0}", title.slice(title.indexOf(":") + 2))
  if (id === "top_10" && title === "Top 10 Worldwide") return t("Top 10 Worldwide")
  return {
    continue_watching: t("Continue Watching"), top_10: t("Top 10 in Your Country"), for_you: t("Top Picks for You"), my_list: t("My List"),
    trending_now: t("Trending Now"), new_releases: t("New Releases"), from_your_list: t("More Like Your List"),
    leaving_soon: t("Leaving Soon"), popular: t("Popular on {service}"), coming_soon: t("Coming Soon"),
  }[id] ?? said(genre(title))
}

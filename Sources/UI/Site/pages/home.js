import {askFor, path} from "../frame/api.js"
import {card, row} from "../frame/cards.js"
import {h, icon, iconButton, said} from "../frame/dom.js"
import {orSay, state} from "../frame/problems.js"
import {genre, t} from "../frame/texts.js"
import {billboard, listButton} from "./billboard.js"

export async function home() {
  const {rows} = await askFor("GET", "/home")
  const heading = h("h1.unseen", t("Home"))
  if (!rows.length) return [heading, state("film", t("The lights aren’t on yet"), h("p", t("There’s nothing here for this profile so far. Come back soon.")),
    h("a.button", {href: "/profiles"}, t("Switch profile")))]
  return [heading, await feature(rows), h(".rows", rows.map(shelf))]
}

/** The first title that can be played and is not begun; the page does without where it cannot be had. */
async function feature(rows) {
  const all = rows.flatMap(from => from.videos.map(video => ({video, from})))
  const playable = all.filter(({video}) => video.is_available)
  const {video, from} = playable.find(one => one.from.id !== "continue_watching") ?? playable[0] ?? all[0]
  const title = await askFor("GET", path`/titles/${video.id}`).catch(() => ({...video, video_id: video.id}))
  const more = h("a.button.more", {href: path`/title/${video.id}`, "aria-label": t("More info")}, icon("info"), h("span", t("More info")))
  return billboard(title, {level: "h2", eyebrow: rowName(from), begun: from.id === "continue_watching" && video, actions: [more, listButton(title)]})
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
  if (id.startsWith("because_you_watched_")) return t("Because You Watched: {0}", title.slice(title.indexOf(":") + 2))
  if (id === "top_10" && title === "Top 10 Worldwide") return t("Top 10 Worldwide")
  return {
    continue_watching: t("Continue Watching"), top_10: t("Top 10 in Your Country"), for_you: t("Top Picks for You"), my_list: t("My List"),
    trending_now: t("Trending Now"), new_releases: t("New Releases"), from_your_list: t("More Like Your List"),
    leaving_soon: t("Leaving Soon"), popular: t("Popular on Marquee"), coming_soon: t("Coming Soon"),
  }[id] ?? said(genre(title))
}

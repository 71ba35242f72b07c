import {askFor, path} from "../frame/api.js"
import {card, row} from "../frame/cards.js"
import {h, said} from "../frame/dom.js"
import {dialog} from "../frame/forms.js"
import {orSay} from "../frame/problems.js"
import {genre, nameOf, t} from "../frame/texts.js"
import {listButton} from "../frame/title-parts.js"
import {warmUp} from "../player/start.js"
import {showTrailer} from "../player/trailer.js"
import {begunTitles, billboard, thumbButtons} from "./billboard.js"
import {downloadButton} from "./download-button.js"
import {episodeSection} from "./episodes.js"
import {reminderButton} from "./news.js"
import {titleDetails} from "./title-details.js"

export async function title({id, signal}) {
  warmUp()
  const [found, similar, begun] = await Promise.all([
    titleDetails(id, {season: history.state?.season}),
    askFor("GET", path`/titles/${id}/similar`).catch(() => ({videos: []})),
    begunTitles(),
  ])
  const why = h("button.link", {onclick: orSay(() => explain(found))}, t("Why is this here?"))
  const download = found.is_available && !found.episodes?.length && downloadButton({video_id: id, name: found.title ?? id}, signal)
  const [trailer, reminder] = await Promise.all([trailerButton(found), reminderButton(found)])
  return [
    billboard(found, {level: "h1", reminder, begun: begun.find(one => one.id === id), actions: [listButton(found), thumbButtons(found)], aside: [trailer, download, why]}),
    h(".rows", found.episodes?.length > 0 && episodeSection(found, signal), about(found),
      similar.videos.length > 0 && row("similar", t("More like this"), {items: similar.videos.map(video => card(video))})),
  ]
}

/** Only if the trailer can be played. Its URLs expire, so a click asks for new ones. */
async function trailerButton({video_id, title, trailer_id}) {
  const request = () => askFor("GET", path`/titles/${video_id}/trailer`)
  const isPlayable = trailer_id && await request().catch(() => false)
  return isPlayable && h("button.button", {onclick: () => showTrailer(title, request)}, h("span", t("Trailer")))
}

function about({directors = [], cast = [], genres = [], synopsis = "", audio_languages = [], subtitle_languages = []}) {
  const links = (label, names, address, words = same => same) => names.length > 0 && h("div", h("dt", label),
    h("dd", names.slice(0, 24).map(name => h("a.chip", {href: address(name)}, said(words(name))))))
  const languages = (label, codes) => codes.length > 0 && h("div", h("dt", label), h("dd", codes.map(code => nameOf("language", code)).join(", ")))
  const person = name => path`/browse?person=${name}`
  // The billboard shows a few lines of it.
  const story = synopsis.length > 200 && h("p.story", {dir: "auto"}, synopsis)
  return (story || directors.length + cast.length + genres.length + audio_languages.length + subtitle_languages.length > 0) && h("section.part", h("h2", t("About")), h(".about", story,
    h("dl", links(t("Directed by"), directors, person), links(t("Cast"), cast, person),
      links(t("Genres"), genres, name => path`/browse?genre=${name}`, genre),
      languages(t("Audio"), audio_languages), languages(t("Subtitles"), subtitle_languages))))
}

async function explain({video_id}) {
  const {reasons} = await askFor("GET", path`/home/why/${video_id}`)
  const sentences = reasons.slice(0, 5).map(({text}) => text)
  dialog("sheet", t("Why is this here?"),
    reasons.length ? [...new Set(sentences)].map(text => h("p", {dir: "auto"}, text)) : h("p", t("We didn’t pick this one for you. You found it yourself.")))
}

// @ts-check
// A series' episodes with the profile's progress, on its page and in the player.
import {apiNode, askFor, path} from "../frame/api.js"
import {artwork, watchPath} from "../frame/cards.js"
import {fill, h, icon, iconButton, said} from "../frame/dom.js"
import {choices, dialog} from "../frame/forms.js"
import {orSay} from "../frame/problems.js"
import {go, redraw} from "../frame/router.js"
import {length, releaseTime, t, timeLeft} from "../frame/texts.js"
import {downloadButton} from "./download-button.js"
import {seasonDownload} from "./download-season.js"
import {titleDetails} from "./title-details.js"

/**
 * @typedef {object} Episode
 * @property {string} episode_id
 * @property {number} season_number
 * @property {number} episode_number
 * @property {string} title
 * @property {string} [synopsis]
 * @property {string} [thumbnail]
 * @property {number} [duration_ms]
 * @property {number} [position_ms]
 * @property {number} [available_from_ms]
 * @property {boolean} is_available
 * @property {boolean} [is_watched]
 * @property {boolean} [is_new]
 */
/**
 * @typedef {object} Series With the episodes of one season.
 * @property {string} video_id
 * @property {string} title
 * @property {Episode[]} episodes
 * @property {number} season_number
 * @property {number[]} seasons
 * @property {string} [play_episode_id]
 * @property {{poster?: string}} [artwork]
 */

const WIDTH = 320
const SEASON_FIELDS = "title,episodes,season_number,seasons"

/** @param {Series} series @param {AbortSignal} signal */
export function episodeSection(series, signal) {
  const {video_id, title: name} = series
  /** @param {Episode} one */
  const item = one => h("li", line(series, one, series.play_episode_id), h("span.marks", one.is_available && [
    downloadButton({video_id, episode_id: one.episode_id, name}, signal, one.title ?? ""), watchedButton(one),
  ]))
  // Back from an episode returns to its season.
  const remember = (/** @type {number} */ season) => history.replaceState({...history.state, season}, "")
  return h("section.part", h("h2", t("Episodes")),
    bySeason(series, item, remember, shown => seasonDownload(shown, signal)))
}

/** @param {string} seriesID @param {string} playingID */
export async function showEpisodes(seriesID, playingID) {
  // The episode that is playing may have been withdrawn.
  const series = await titleDetails(playingID, {fields: SEASON_FIELDS})
    .catch(() => titleDetails(seriesID, {fields: SEASON_FIELDS}))
  /** Back must leave the player, however many episodes were chosen. @param {Episode} one */
  const item = one => h("li", {
    onclick(/** @type {Event} */ event) {
      event.preventDefault()
      event.stopPropagation()
      if (one.episode_id === playingID) sheet.close()
      else if (one.is_available) go(watchPath(series.video_id, one.episode_id), {replace: true})
    },
  }, line(series, one, playingID))
  const sheet = dialog("episode-sheet", t("Episodes"), bySeason(series, item, () => {}))
  sheet.querySelector("[aria-current]")?.focus()
}

/**
 * @param {Series} series @param {(episode: Episode) => HTMLElement} item @param {(season: number) => void} onChoice
 * @param {(shown: Series) => HTMLElement | null} [actionsOf] What to show above the list.
 */
function bySeason(series, item, onChoice, actionsOf) {
  const {seasons = []} = series
  const list = h("ol.episodes")
  const actions = h("div")
  let shown = series
  let wanted = series.season_number
  function draw() {
    fill(actions, actionsOf?.(shown))
    actions.hidden = !actions.firstChild
    return [actions, fill(list, shown.episodes.map(item))]
  }
  /** @param {number} season */
  async function choose(season) {
    wanted = season
    list.setAttribute("aria-busy", "true")
    try {
      const found = await titleDetails(series.video_id, {season, fields: SEASON_FIELDS})
      if (season !== wanted || !list.isConnected) return
      shown = found
      onChoice(shown.season_number)
      draw()
    } finally {
      if (season === wanted) settle()
    }
  }
  /** After a failure, the pressed button is again that of the list. */
  function settle() {
    list.removeAttribute("aria-busy")
    picker.querySelectorAll("button").forEach((button, index) =>
      button.setAttribute("aria-pressed", String(seasons[index] === shown.season_number)))
  }
  const options = seasons.map(season => [season, season ? t("Season {0}", season) : t("Specials")])
  /** @type {HTMLElement} */
  const picker = choices(t("Season"), options, series.season_number, orSay(choose))
  return [seasons.length > 1 && picker, draw()]
}

/** @param {Series} series @param {Episode} one @param {string | undefined} currentID */
function line(series, one, currentID) {
  const {is_available, is_watched, position_ms, duration_ms, available_from_ms} = one
  const begun = position_ms && duration_ms ? Math.max(1, Math.round(100 * position_ms / duration_ms)) : 0
  const percent = begun || (is_watched ? 100 : 0)
  const release = available_from_ms && releaseTime(available_from_ms)
  const left = position_ms && duration_ms && timeLeft(duration_ms - position_ms)
  const note = left || (is_watched && t("Watched")) || release
  return h(is_available ? "a.episode" : ".episode", {
    href: is_available && watchPath(series.video_id, one.episode_id),
    "aria-current": one.episode_id === currentID && "true",
  },
  h("span.count", one.episode_number),
  h("span.art", picture(series, one), is_available && h("span.disc", icon("play")),
    percent > 0 && h("span.progress", {"--done": `${percent}%`})),
  h("span.text", h("span.name", {"data-number": one.episode_number}, said(one.title)),
    one.synopsis && h("span.synopsis", {dir: "auto"}, one.synopsis), note && h("span.facts", note),
    one.is_new && h("span.new", t("New episode"))),
  h("span.facts", is_available ? duration_ms && length(duration_ms) : t("Coming soon")))
}

/** Its own, or else the series'. @param {Series} series @param {Episode} one */
function picture(series, {thumbnail}) {
  const shared = () => artwork(series.video_id, ["thumbnail", "poster"], WIDTH, {posterURL: series.artwork?.poster})
  if (!thumbnail?.startsWith("/api/")) return shared()
  const image = h("img", {
    alt: "", loading: "lazy", decoding: "async",
    src: `${apiNode()}${thumbnail}?width=${Math.ceil(WIDTH * devicePixelRatio)}`,
    onload: () => image.classList.add("loaded"), onerror: () => image.replaceWith(shared()),
  })
  return image
}

/** The page is drawn again, because Play may now start another episode. @param {Episode} one */
function watchedButton({episode_id, title, is_watched}) {
  return iconButton(is_watched ? "check" : "unwatched", t("Watched: {0}", title), orSay(async () => {
    await askFor(is_watched ? "DELETE" : "PUT", path`/watched/${episode_id}`)
    await redraw()
  }), {"aria-pressed": String(Boolean(is_watched))})
}

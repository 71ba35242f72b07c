// Browsing and searching are one page: words and filters stand in its address.
import {askFor, query as queryOf} from "../frame/api.js"
import {card, listOr, row, watchPath} from "../frame/cards.js"
import {fill, h, icon, said} from "../frame/dom.js"
import {failure, state} from "../frame/problems.js"
import {genre, number, t} from "../frame/texts.js"
import {searchKeyboard} from "../tv/keyboard.js"
import {isTelevision} from "../tv/layout.js"

/** So few titles need no rows. */
const MAX_WITHOUT_ROWS = 24, GENRE_ROWS = 8, ROW_TITLES = 18
const PAGE = 36, TYPING_MILLISECONDS = 80

export async function browse({query, signal}) {
  const wish = Object.fromEntries(["q", "type", "genre", "decade", "person", "available", "sort"].map(name => [name, query.get(name)]))
  const results = h("div"), count = h("p.facts", {role: "status"})
  const isSearch = String(query) === "" || query.has("q") || history.state?.isSearch === true
  let latest = 0, timer, genres

  async function change(changes = {}) {
    Object.assign(wish, changes)
    if (signal.aborted) return
    history.replaceState({...history.state, isSearch}, "", `/browse?${queryOf(wish)}`)
    const turn = ++latest, asked = {...wish}
    const found = await search(asked, {facets: true}).catch(problem => ({problem}))
    // Who types a genre's name means the genre.
    const known = asked.q && await (genres ??= search({}, {facets: true, limit: 1}).then(all => all.facets.genres, () => []))
    const named = known && known.find(({name}) => [name, genre(name)].some(one => one.toLowerCase() === asked.q.trim().toLowerCase()))?.name
    const isOverview = !isSearch && found.facets?.total > MAX_WITHOUT_ROWS && Object.keys(asked).every(name => Boolean(asked[name]) === (name === "type"))
    const overview = isOverview && await rows(asked.type, found).catch(() => null)
    if (turn !== latest) return
    const focused = results.contains(document.activeElement) && document.activeElement.value
    if (found.problem) return fill(results, failure(found.problem, () => change()))
    count.textContent = found.facets.total === 1 ? t("1 title") : t("{0} titles", number(found.facets.total))
    fill(results, filters(found.facets, asked, change), correction(found, named, set),
      overview || !(named && !found.titles.length) && grid(found, asked, set))
    ;[...results.querySelectorAll(".chip")].find(chip => chip.value === focused)?.focus()
  }

  function set(changes) {
    input.value = changes.q ?? ""
    ;(keyboard?.firstChild ?? input).focus()
    change(changes)
  }

  const input = h("input", {
    type: "search", value: wish.q, maxlength: 80, dir: "auto", placeholder: t("Titles, episodes, people, genres"), "aria-label": t("Search"),
    autofocus: isSearch,
    oninput() {
      clearTimeout(timer)
      timer = setTimeout(() => change({q: input.value.trimStart()}), TYPING_MILLISECONDS)
    },
  })
  const keyboard = isTelevision && isSearch ? searchKeyboard(input) : null
  await change()
  const heading = h("h1.unseen", !isSearch && {movie: t("Films"), series: t("Series")}[wish.type] || t("Search"))
  return h(keyboard ? ".page.with-keyboard" : ".page", heading, keyboard,
    (keyboard || !isTelevision) && h(".search", icon("search"), input, count), results)
}

function search({decade, ...wish}, more) {
  return askFor("GET", "/titles", {...wish, from_year: decade, to_year: decade && Number(decade) + 9, limit: PAGE, ...more})
}

function filters(facets, wish, change) {
  const chip = (name, value, words, count) => h("button.chip", {
    value: `${name} ${value}`, "aria-pressed": String(wish[name] === value), onclick: () => change({[name]: wish[name] === value ? null : value}),
  }, words, count && [" ", h("small", number(count))])
  // What is chosen stays, to be taken back, also where nothing has it.
  const chips = (name, counts, words) => (wish[name] ? [{name: wish[name]}] : counts).map(one => chip(name, one.name, words(one.name), one.count))
  const decades = facets.decades.map(one => ({...one, name: String(parseInt(one.name))})).sort((a, b) => b.name - a.name)
  return h(".filters", {role: "group", "aria-label": t("Filters")},
    h(".chips", chips("person", [], said), chip("available", "true", t("Ready to play")),
      chips("type", facets.types, type => type === "series" ? t("Series") : t("Films")),
      !wish.q && [chip("sort", "popular", t("Most popular")), chip("sort", "newest", t("Newest first")), chip("sort", "name", t("A to Z"))],
      chips("decade", decades, year => t("{0}s", year))),
    h(".chips", chips("genre", facets.genres.slice(0, 20), name => said(genre(name)))))
}

function correction({did_you_mean: meant}, named, set) {
  const link = (changes, words) => h("p.correction", h("button.link", {onclick: () => set(changes)}, words))
  return named ? link({q: null, genre: named}, t("Show the genre {0}", genre(named))) : meant && link({q: meant}, t("Did you mean “{0}”?", meant))
}

const page = ({titles, next_cursor}) => ({items: titles.map(hitCard), cursor: next_cursor})

/** The films or the series: those of the profile's own rows first, and then by order and by genre. */
async function rows(type, {facets}) {
  const wishes = [
    [t("Popular on {service}"), {}], [t("New Releases"), {sort: "newest"}],
    ...facets.genres.slice(0, GENRE_ROWS).map(({name}) => [said(genre(name)), {genre: name}]),
  ]
  const own = ["continue_watching", "for_you"].map(async id => {
    const given = await askFor("GET", `/home/rows/${id}`, {whole: true}).catch(() => null)
    const items = given?.videos.filter(video => video.type === type).map(video => card(video))
    return items?.length > (id === "for_you" ? 2 : 0) && row("search", said(given.title), {items})
  })
  return h(".rows", await Promise.all([...own, ...wishes.map(async ([heading, wish]) => {
    const more = async cursor => page(await search({type, ...wish}, {cursor, limit: ROW_TITLES}))
    return row("search", heading, await more(), more)
  })]))
}

function grid(found, wish, set) {
  const clear = () => set(Object.fromEntries(Object.keys(wish).map(name => [name, null])))
  const nothing = state("search", wish.q ? t("Nothing matches that") : t("Nothing of this kind yet"), wish.q && h("p", t("Try other words, or fewer filters.")),
    h("button.button", {onclick: clear}, t("Show everything")))
  return listOr(nothing, h("ul.grid", {"data-row": "search"}), page(found), async cursor => page(await search(wish, {cursor})))
}

/** A series that was found by an episode's name shows that episode, and plays it. */
function hitCard(hit) {
  const {video_id: id, matched_episode: found} = hit
  if (!found) return card({...hit, id, artwork: hit.poster}, {words: marked(hit)})
  const {is_available} = found, {title} = hit
  return card({id, title, is_available, artwork: hit.poster,
    episode: `S${found.season_number}:E${found.episode_number} · ${title}`},
    {words: said(found.title), href: is_available && watchPath(id, found.episode_id)})
}

/** Highlights count bytes of UTF-8. */
function marked({title, highlights}) {
  const bytes = new TextEncoder().encode(title), text = (from, to) => new TextDecoder().decode(bytes.slice(from, to))
  return said([text(0, highlights[0]?.start), highlights.map(({start, end}, at) => [h("mark", text(start, end)), text(end, highlights[at + 1]?.start)])])
}

// @ts-check
// A title's metadata as form fields, which write into a draft.
import {fill, h, iconButton} from "../frame/dom.js"
import {hint} from "../staff/parts.js"
import {button, items, section} from "./parts.js"
import {episodeID} from "./release.js"

/** @typedef {import("../staff/api.js").Json} Json */
/** @typedef {import("./draft.js").Draft} Draft */
/**
 * How a value is typed.
 * @typedef {object} Kind
 * @property {(value: any) => string} show
 * @property {(text: string) => unknown} read
 * @property {string} [tag]
 * @property {string[][]} [options] Pairs of a value and its words.
 * @property {Json} [attributes]
 */
/** @typedef {{name: string, key: string, kind: Kind}} Cell */

/** @type {Record<string, string>} */
export const LABELS = {
  title: "Name", type: "Type", release_year: "Year", maturity_rating: "Maturity rating", genres: "Genres",
  cast: "Cast", synopsis: "Synopsis", popularity: "Popularity", episodes: "Episodes", markers: "Markers",
  translations: "Translations", ratings: "Ratings by country", duration_ms: "Length", artwork: "Artwork URLs",
  live_from_ms: "Go live at", state: "State", video_id: "ID", directors: "Directors", trailer_id: "Trailer ID",
  licensor: "Licensor", other_licensors: "Other licensors", is_announced: "Announcement",
  original_title: "Original title", aliases: "Other names for search",
}

/** What is not a number is sent as it is, for the node to refuse. @param {number} scale @returns {Kind} */
const numeric = scale => ({
  show: value => typeof value === "number" ? String(value / scale) : value ?? "",
  read(text) {
    const value = Number(text.replace(",", ".")) * scale
    if (!text.trim()) return undefined
    return Number.isFinite(value) && (scale > 1 || /^\s*\d+\s*$/.test(text)) ? Math.round(value) : text
  },
  attributes: {inputmode: "decimal", class: "short"},
})

/** @type {Kind} */
const TEXT = {show: value => value ?? "", read: text => text.trim() || undefined}
const PROSE = {...TEXT, tag: "textarea"}
const CODE = {...TEXT, attributes: {class: "short"}}
const DAY = {...TEXT, attributes: {placeholder: "YYYY-MM-DD"}}
const NUMBER = numeric(1)
const SECONDS = numeric(1000)
/** @type {Kind} */
const LIST = {show: value => (value ?? []).join(", "), read: items}
/** @type {Kind} */
const COUNTRIES = {...LIST, read: text => items(text.toUpperCase()), attributes: {class: "short", placeholder: "All"}}
/** A name may have a comma. @type {Kind} */
const LINES = {
  tag: "textarea", show: value => (value ?? []).join("\n"),
  read: text => text.split("\n").map(line => line.trim()).filter(Boolean),
}
/** @param {string[][]} options @returns {Kind} */
const oneOf = options => ({...TEXT, tag: "select", options})

/** @param {Kind} kind @param {unknown} value @param {(value: unknown) => void} onChange @param {Json} attributes */
function control(kind, value, onChange, attributes) {
  const made = h(kind.tag ?? "input", {dir: "auto", ...kind.attributes, ...attributes},
    kind.options?.map(([value, words]) => h("option", {value}, words)))
  made.value = kind.show(value) || (kind.options?.[0][0] ?? "")
  made.addEventListener(kind.options ? "change" : "input", () => onChange(kind.read(made.value)))
  return made
}

/** @param {Draft} draft @param {boolean} isEpisode @param {() => void} onTypeChange */
export function details(draft, isEpisode, onTypeChange) {
  /** @param {string} name @param {Kind} kind */
  const field = (name, kind, note = "") => h("label.field", h("span", LABELS[name] + note),
    control(kind, draft.get(name), value => {
      draft.set(name, value)
      if (name === "type") onTypeChange()
    }, {name}))
  if (isEpisode) {
    return section("Details", field("title", TEXT), field("synopsis", PROSE), field("maturity_rating", TEXT),
      hint("A profile must suit both this rating and the series’. The same goes for licences."), field("licensor", TEXT),
      hint("It takes the place of the series’ licensor, for viewing from now on."))
  }
  return section("Details", field("title", TEXT), field("original_title", TEXT), field("aliases", LINES, ", one a line"),
    h(".pair", field("type", oneOf([["movie", "Film"], ["series", "Series"]])), field("release_year", NUMBER)),
    h(".pair", field("maturity_rating", TEXT), field("popularity", NUMBER, ", 0 to 1000")),
    hint("Without a rating it is for adults only, and stays off the storefront."),
    field("genres", LIST, ", with commas between"), field("synopsis", PROSE), field("cast", LINES, ", one name a line"),
    field("directors", LINES, ", one name a line"), field("trailer_id", TEXT),
    hint("Upload the trailer as a title of its own, and leave it a draft. It must be unencrypted, and last at most",
      " 10 minutes."),
    field("licensor", TEXT),
    hint("A change applies to every month whose report is not final. If the rights have moved, list the former owner",
      " under “Other licensors”, with its last day."))
}

/**
 * A field that is a list of rows.
 * @param {Draft} draft @param {string} field @param {string} noun @param {Cell[]} cells
 * @param {{rows: Json[], value?: (rows: Json[]) => object, blank: (rows: Json[]) => Json,
 *   follow?: (row: Json, before: Json, isSaved: boolean) => Json}} list `follow` gives the cells that an edit changes.
 */
function rowsField(draft, field, noun, cells, {rows, value = rows => rows, blank, follow}) {
  const holder = h(".stack")
  /** @type {Set<Json>} */
  const added = new Set()
  function store() {
    const typed = value(rows)
    // Rows that are kept by their first cell would replace one another.
    if (Object.keys(typed).length === rows.length) draft.faults.delete(field)
    else draft.faults.set(field, `Two rows have the same ${cells[0].name.toLowerCase()}.`)
    draft.set(field, structuredClone(typed))
  }
  draft.faults.delete(field)
  /** @param {Json} row @param {number} index */
  const line = (row, index) => h("tr", cells.map(({name, key, kind}) => h("td", control(kind, row[key], typed => {
    const before = {...row}
    row[key] = typed
    for (const [other, value] of Object.entries(follow?.(row, before, !added.has(row)) ?? {})) {
      row[other] = value
      holder.querySelector(`[name="${field}/${index}/${other}"]`).value = value
    }
    store()
  }, {"aria-label": `${name} of ${noun} ${index + 1}`, name: `${field}/${index}/${key}`}))),
  h("td", iconButton("close", `Remove ${noun} ${index + 1}`, () => change(() => rows.splice(index, 1)))))
  function draw() {
    const headings = [...cells.map(cell => cell.name), h("span.unseen", "Remove")]
    fill(holder, rows.length > 0 && h(".scroller", h("table.rows-field",
      h("thead", h("tr", headings.map(name => h("th", {scope: "col"}, name)))), h("tbody", rows.map(line)))))
  }
  /** @param {() => void} mutate */
  function change(mutate) {
    mutate()
    store()
    draw()
  }
  function add() {
    const row = blank(rows)
    added.add(row)
    change(() => rows.push(row))
    holder.querySelector("tbody tr:last-child :is(input, select)").focus()
  }
  draw()
  return h("section.panel", h(".heading", h("h2", LABELS[field]), button("Add", noun, add)), holder)
}

/** @param {Draft} draft */
export const episodes = draft => rowsField(draft, "episodes", "episode", [
  {name: "Season", key: "season_number", kind: NUMBER}, {name: "Number", key: "episode_number", kind: NUMBER},
  {name: "ID", key: "episode_id", kind: TEXT}, {name: "Name", key: "title", kind: TEXT},
  {name: "Synopsis", key: "synopsis", kind: PROSE},
], {
  rows: structuredClone(draft.get("episodes") ?? []),
  blank(rows) {
    const row = {season_number: rows.at(-1)?.season_number ?? 1, episode_number: (rows.at(-1)?.episode_number ?? 0) + 1}
    return {...row, episode_id: episodeID(draft.id, row)}
  },
  // An ID follows its numbers until it is saved or typed over.
  follow(row, before, isSaved) {
    return isSaved || row.episode_id !== episodeID(draft.id, before) ? {} : {episode_id: episodeID(draft.id, row)}
  },
})

/** @param {Draft} draft @param {() => number} position The preview's, in milliseconds. */
export const markers = (draft, position) => rowsField(draft, "markers", "marker", [
  {name: "Kind", key: "kind", kind: oneOf([["intro", "Intro"], ["recap", "Recap"], ["credits", "Credits"]])},
  {name: "From second", key: "from_ms", kind: SECONDS}, {name: "To second", key: "to_ms", kind: SECONDS},
  ...draft.get("type") === "series" ? [{name: "Only episode", key: "episode_id", kind: TEXT}] : [],
], {rows: structuredClone(draft.get("markers") ?? []), blank: () => ({kind: "intro", from_ms: position()})})

/** @param {Draft} draft */
export const translations = draft => rowsField(draft, "translations", "translation", [
  {name: "Language", key: "language", kind: CODE}, {name: "Name", key: "title", kind: TEXT},
  {name: "Synopsis", key: "synopsis", kind: PROSE},
], {
  rows: Object.entries(draft.get("translations") ?? {}).map(([language, text]) => ({language, ...text})),
  value: rows => Object.fromEntries(rows.map(({language = "", ...text}) => [language, text])), blank: () => ({}),
})

/** @param {Draft} draft */
export const ratings = draft => rowsField(draft, "ratings", "rating", [
  {name: "Country", key: "country", kind: CODE}, {name: "Rating", key: "rating", kind: TEXT},
], {
  rows: Object.entries(draft.get("ratings") ?? {}).map(([country, rating]) => ({country, rating})),
  value: rows => Object.fromEntries(rows.map(({country = "", rating = ""}) => [country.toUpperCase(), rating])),
  blank: () => ({}),
})

/** @param {Draft} draft */
export const otherLicensors = draft => rowsField(draft, "other_licensors", "licensor", [
  {name: "Name", key: "name", kind: TEXT}, {name: "Countries", key: "territories", kind: COUNTRIES},
  {name: "First day", key: "first_day", kind: DAY}, {name: "Last day", key: "last_day", kind: DAY},
], {rows: structuredClone(draft.get("other_licensors") ?? []), blank: () => ({})})

// @ts-check
// The editors' rows and billboards.
import {h} from "../frame/dom.js"
import {field, select} from "../frame/forms.js"
import {ask} from "../staff/api.js"
import {column, hint, numberColumn, table, textColumn} from "../staff/parts.js"
import {badge, button, capitalized, counted, fromLocalTime, items, livePanel, localTime, moment, page, path, prompt,
  TIME_ZONE, uuid} from "./parts.js"
import {titlePicker} from "./title-picker.js"

/** @typedef {import("../staff/api.js").Json} Json */

/** @param {Json} collection */
const route = collection => path`/api/v1/collections/${collection.collection_id}`

/** @param {string} text Such as "de=Klassiker; fr=Classiques". */
function readTranslations(text) {
  return Object.fromEntries(text.split(/;(?=\s*[\w-]+\s*=|\s*$)/).filter(pair => pair.trim()).map(pair => {
    const [, tag, name] = /^\s*([\w-]+)\s*=(.+)$/.exec(pair) ?? []
    if (!tag) throw new Error("Write translations as de=Klassiker; fr=Classiques.")
    return [tag, name.trim()]
  }))
}

/** @param {Json} collection @param {() => void} onChange */
function edit(collection, onChange) {
  const picker = titlePicker(collection.titles)
  const translations = Object.entries(collection.translations).map(pair => pair.join("=")).join("; ")
  /** @param {number | undefined} milliseconds */
  const time = milliseconds => ({type: "datetime-local", required: false, value: localTime(milliseconds)})
  prompt(collection.name ? "Edit the collection" : "New collection", h(".collection-form",
    h(".stack",
      field("Name", "name", {value: collection.name, maxlength: 80}),
      field("Translations, such as de=Klassiker; fr=Classiques", "translations",
        {required: false, value: translations}),
      h(".pair",
        select("Show as", "placement", [["row", "A row"], ["billboard", "The billboard"]], collection.placement),
        field("Position", "position", {type: "number", min: 1, max: 50, value: collection.position})),
      field("Countries, such as GB, IE", "countries",
        {required: false, placeholder: "All countries", value: collection.countries.join(", ")}),
      field(`From (${TIME_ZONE})`, "starts_at_ms", time(collection.starts_at_ms)),
      field(`Until (${TIME_ZONE})`, "ends_at_ms", time(collection.ends_at_ms))),
    picker.element,
  ), "Save", values => ask("PUT", route(collection), {
    name: values.name.trim(), translations: readTranslations(values.translations), placement: values.placement,
    position: Number(values.position), video_ids: picker.ids(),
    countries: items(values.countries.toUpperCase().replace(/[\s;]+/g, ",")),
    starts_at_ms: fromLocalTime(values.starts_at_ms), ends_at_ms: fromLocalTime(values.ends_at_ms),
  }).then(onChange))
}

/** @param {Json} collection */
function audience({countries, starts_at_ms, ends_at_ms}) {
  const period = [starts_at_ms && `from ${moment(starts_at_ms)}`, ends_at_ms && `until ${moment(ends_at_ms)}`]
  return [countries.join(", ") || "All countries", ...period].filter(Boolean).join(" ")
}

/** @param {Json} collection */
function extent({titles}) {
  const hidden = titles.filter((/** @type {Json} */ title) => title.hidden_because).length
  return counted(titles.length, "title") + (hidden ? `, ${hidden} hidden` : "")
}

/** @param {AbortSignal} signal */
export function collectionsScreen(signal) {
  /** @type {Json[]} */
  let latest = []
  const refresh = () => { list.refresh() }
  /** A button outlives the answer that it was drawn from. @param {Json} drawn */
  const open = drawn => edit(latest.find(one => one.collection_id === drawn.collection_id) ?? drawn, refresh)
  /** @param {Json} collection */
  const remove = collection => prompt("Remove this collection",
    h("p", h("bdi", collection.name), " leaves the home page. Its titles stay in the catalogue."),
    "Remove the collection", () => ask("DELETE", route(collection)).then(refresh), {isDanger: true})
  /** @param {Json} answer */
  function draw({collections}) {
    latest = collections
    return [
      table("Collections", [
        textColumn("Name", one => h("bdi", one.name)),
        column("Position", one => `${capitalized(one.placement)} ${one.position}`),
        column("Status", one => badge(one.state)),
        textColumn("Where and when", audience),
        column("Titles", extent),
        numberColumn("Actions", one => h(".actions.unbroken",
          button("Edit", one.name, () => open(one), {key: one.collection_id}),
          button("Remove", one.name, () => remove(one), {key: one.collection_id}))),
      ], collections, "There are none yet, so viewers get only the automatic rows."),
      hint("A row appears if the viewer may play two of its titles. A billboard shows the first that they may play."),
    ]
  }
  const list = livePanel("On the home page and the storefront", "/api/v1/collections", 10, draw, signal)
  const create = () => edit(
    {collection_id: uuid().slice(0, 8), placement: "row", position: 1, titles: [], countries: [], translations: {}},
    refresh)
  return page("Collections", button("New collection", "", create, {isPrimary: true}), list.element)
}

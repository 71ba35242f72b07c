// @ts-check
// Translations of the genres, the home page's row names and the tagline.
import {fill, h} from "../frame/dom.js"
import {field, form, select} from "../frame/forms.js"
import {notice} from "../frame/notice.js"
import {nameOf} from "../frame/texts.js"
import {ask, describe} from "../staff/api.js"
import {hint} from "../staff/parts.js"
import {loaded, page, path, section} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

const HEADINGS = {genre: "Genres", row: "Rows of the home page", tagline: "Tagline"}

export function translationsScreen() {
  const content = h("div")
  /** @param {string} language @returns {HTMLElement} */
  const show = language => fill(content, loaded(async () => {
    const route = path`/api/v1/translations/${language}`
    const {languages, texts} = await ask("GET", route)
    const options = languages.map((/** @type {string} */ tag) => [tag, nameOf("language", tag, "en")])
    /** @param {Json} values */
    const submit = values => save(route, texts, values).then(() => show(language))
    return h(".stack.report",
      h(".pair.report-options", select("Language", "language", options, language, (tag = "") => show(tag))),
      hint("Titles and episodes are translated on their own pages. Operators add languages."),
      form(fields(texts), "Save", submit, {describe}))
  }))
  return page("Translations", null, show("de"))
}

/** @param {Json[]} texts */
const fields = texts => Object.entries(HEADINGS).map(([kind, heading]) => {
  const inputs = texts.flatMap((text, index) => text.kind !== kind ? [] : [field(text.source, `text-${index}`, {
    value: text.translation ?? "", placeholder: text.source, required: false, dir: "auto", maxlength: 200,
  })])
  return inputs.length > 0 && section(heading, h(".translated", inputs))
})

/** @param {string} route @param {Json[]} texts @param {Json} values */
async function save(route, texts, values) {
  const changed = texts.map((text, index) => ({...text, translation: values[`text-${index}`].trim() || undefined}))
    .filter((text, index) => text.translation !== texts[index].translation)
  if (changed.length) await ask("PATCH", route, {texts: changed})
  notice("Saved")
}

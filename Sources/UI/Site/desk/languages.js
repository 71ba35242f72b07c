// @ts-check
// The languages that viewers can choose, and their translation files.
import {fill, h} from "../frame/dom.js"
import {field, form} from "../frame/forms.js"
import {nameOf} from "../frame/texts.js"
import {ask, describe} from "../staff/api.js"
import {hint} from "../staff/parts.js"
import {launchPage, warnings} from "./launch.js"
import {button, dropZone, fileButton, livePanel, path, prompt, section} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

/** @param {string} tag */
async function download(tag) {
  const {language, xliff} = await ask("GET", path`/branding/languages/${tag.trim()}`)
  const href = URL.createObjectURL(new Blob([xliff], {type: "application/xliff+xml"}))
  h("a", {href, download: `${language}.xlf`}).click()
  setTimeout(() => URL.revokeObjectURL(href), 60_000)
}

/** @param {Json} report @param {() => void} refresh */
function line({language, is_uploaded: isUploaded, translated, total}, refresh) {
  const name = nameOf("language", language)
  const remove = () => prompt(`Remove ${name}?`, h("p", "Its uploaded texts are deleted."), "Remove",
    () => ask("DELETE", path`/branding/languages/${language}`).then(refresh), {isDanger: true})
  const facts = [language, isUploaded ? "uploaded" : "built in", `${translated} of ${total} texts`]
  return h("li", h(".text", h("b", name), hint(facts.join(" · "))),
    isUploaded && button("Remove", name, remove), button("Download", name, () => download(language)))
}

/** @param {AbortSignal} signal */
export function languagesScreen(signal) {
  const refresh = () => { list.refresh() }
  const list = livePanel("Languages", "/branding", 30, ({languages}) =>
    h("ul.lines", languages.map((/** @type {Json} */ report) => line(report, refresh))), signal)
  const outcome = h(".stack", {role: "status"})
  /** @param {File[]} files */
  const upload = ([file]) => ask("POST", "/branding/languages", file, {seconds: 60}).then(report => {
    const name = nameOf("language", report.language)
    fill(outcome, h("p", `${name} is now offered.`), warnings(report.warnings))
    refresh()
  }, error => fill(outcome, h("p.alert", error.message)))
  const template = form(field("Language tag, such as fr or pt-BR", "tag"), "Download the template",
    (/** @type {Json} */ {tag}) => download(tag), {describe})
  return launchPage("languages", h(".columns", list.element, section("Add a language",
    hint("One XLIFF file covers the app, the storefront, emails and invoices. Missing texts are shown in English."),
    template, dropZone("Drop the translated file here.", fileButton("Choose a file", {}, upload), upload), outcome)))
}

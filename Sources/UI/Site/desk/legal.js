// @ts-check
// The terms, privacy and contact pages: an editor, a preview and the earlier versions.
import {fill, h} from "../frame/dom.js"
import {choices, dialog} from "../frame/forms.js"
import {notice} from "../frame/notice.js"
import {ask, unlessMissing} from "../staff/api.js"
import {column, hint, table} from "../staff/parts.js"
import {launchPage, warnings} from "./launch.js"
import {button, fileButton, loaded, moment, prompt, section} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

const PAGES = [["terms", "Terms of Service"], ["privacy", "Privacy Policy"], ["contact", "Contact"]]
/** @type {Record<string, string>} */
const ENTITIES = {"&lt;": "<", "&gt;": ">", "&quot;": "\"", "&amp;": "&"}
const TAGS = /^(p|h[1-6]|ul|ol|li|a|em|strong|code|pre|blockquote|hr|br)$/
/** Unpublished texts, which outlast a visit to another screen. @type {Map<string, string>} */
const drafts = new Map()

/** The desk may not parse HTML, so libcmark's output is rebuilt from its tags' names. @param {string} html */
function article(html) {
  const open = [h("article.legal", {dir: "auto"})]
  for (const [token, slash, tag] of html.matchAll(/<(\/?)(\w+)[^>]*>|[^<]+/g)) {
    if (!tag) {
      open[0].append(token.replace(/&\w+;/g, entity => ENTITIES[entity]))
    } else if (slash) {
      open.shift()
    } else {
      const element = open[0].appendChild(h(TAGS.test(tag) ? tag : "span", {start: token.match(/start="(\d+)/)?.[1]}))
      if (!token.endsWith("/>")) open.unshift(element)
    }
  }
  return open[0]
}

/** @param {string} page */
async function versions(page) {
  /** @type {Json[]} */
  const all = (await ask("GET", "/branding")).legal
  /** @param {number} version */
  async function read(version) {
    const {html} = await ask("GET", `/branding/legal/${page}?version=${version}`)
    dialog("sheet", `Version ${version}`, article(html))
  }
  return table("Versions", [
    column("Version", row => row.version), column("Published", row => moment(row.published_at_ms)),
    column("Text", row => button("Read", `version ${row.version}`, () => read(row.version))),
  ], all.filter(row => row.page === page).reverse(), "This page has not been published.")
}

/** @param {string} page @param {string} name */
async function editor(page, name) {
  const route = `/branding/legal/${page}`
  const current = await ask("GET", route).catch(unlessMissing)
  const text = h("textarea", {rows: 16, dir: "auto", oninput: () => drafts.set(page, text.value)},
    drafts.get(page) ?? current?.markdown)
  const preview = h(".stack", current ? article(current.html) : hint("Write or open a text, then choose Preview."))
  const history = h(".stack", await versions(page))
  /** @param {Blob} file */
  async function render(file = new Blob([text.value])) {
    const answer = await ask("POST", `${route}/previews`, file)
    fill(preview, warnings(answer.warnings), article(answer.html))
    return answer
  }
  /** The node knows more encodings than a browser guesses. @param {File} file */
  async function open(file) {
    text.value = (await render(file)).markdown
    drafts.set(page, text.value)
  }
  async function publish() {
    const notes = [warnings((await render()).warnings), h("p", "Viewers see it at once. Every version is kept.")]
    prompt(`Publish “${name}”?`, notes, "Publish now", async () => {
      const {version} = await ask("PUT", route, new Blob([text.value]))
      drafts.delete(page)
      notice(`Version ${version} is published.`)
      fill(history, await versions(page))
    })
  }
  const actions = h(".actions", button("Publish", "", publish, {isPrimary: true}),
    button("Preview", "", () => render()),
    fileButton("Open a file", {}, ([file]) => open(file).catch(error => notice(error.message))))
  const editing = section(name, h("label.field", h("span", "Markdown"), text), actions)
  return h(".columns", h(".stack", editing, section("Versions", history)), section("Preview", preview))
}

export function legalScreen() {
  const shown = h(".stack")
  /** @param {string} page */
  const show = page => fill(shown, loaded(() => editor(page, Object.fromEntries(PAGES)[page])))
  return launchPage("legal", choices("Page", PAGES, "terms", show), show("terms"))
}

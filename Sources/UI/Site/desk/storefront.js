// @ts-check
// Turns the public storefront on and off.
import {h} from "../frame/dom.js"
import {field, form} from "../frame/forms.js"
import {notice} from "../frame/notice.js"
import {ask, describe} from "../staff/api.js"
import {hint} from "../staff/parts.js"
import {checkbox, loaded, page, section} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

/** @param {Json} values */
async function save(values) {
  const {is_on} = await ask("PUT", "/storefront", {
    is_on: !!values.is_on, allows_indexing: !!values.allows_indexing,
    default_country: values.default_country.trim().toUpperCase() || undefined,
  })
  notice(`Saved. The storefront is ${is_on ? "on" : "off"}.`)
}

/** @param {Json} settings */
const settingsForm = settings => form([
  checkbox("Show the storefront to visitors", "is_on", settings.is_on),
  checkbox("Let search engines list its pages", "allows_indexing", settings.allows_indexing),
  field("Default country, such as GB", "default_country", {required: false, value: settings.default_country}),
  hint("Visitors from an unknown country see its prices. Without one, they see the price book’s first country."),
], "Save", save, {describe})

export const storefrontScreen = () => page("Storefront", null, h(".columns",
  section("Settings", loaded(() => ask("GET", "/storefront").then(settingsForm))),
  section("What visitors see",
    h("p", "A landing page with titles and local prices, and a page for each title with its trailer."),
    h("p", "Drafts, titles rated 16 or higher, taken-down titles and titles that are not licensed in the visitor’s "
      + "country never appear."),
    hint("The headline is your tagline. Editors choose rows and the billboard under Collections in their desk."))))

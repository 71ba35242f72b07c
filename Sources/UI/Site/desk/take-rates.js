// @ts-check
// How often the home page's rows and titles were played when they were on screen.
import {fill, h} from "../frame/dom.js"
import {select} from "../frame/forms.js"
import {ask} from "../staff/api.js"
import {share} from "../staff/format.js"
import {bar, column, hint, numberColumn, table, textColumn} from "../staff/parts.js"
import {counted, loaded, page, query, section, titleLink} from "./parts.js"
import {number} from "./report-parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

const PERIODS = [["1", "Today"], ["7", "7 days"], ["28", "28 days"]]
const ORDERS = [["impressions", "Most shown"], ["plays", "Most played"]]
/** A rate of fewer impressions is mostly chance, and gets no bar. */
const MIN_IMPRESSIONS = 20

export function takeRatesScreen() {
  const choice = {days: "7", order: "impressions"}
  const content = h("div")
  /** @param {Json} change */
  function show(change) {
    const route = `/api/v1/take-rates?${query(Object.assign(choice, change))}`
    fill(content, loaded(async () => tables(await ask("GET", route, undefined, {seconds: 20}))))
  }
  show({})
  /** @param {string} label @param {"days" | "order"} name @param {string[][]} options */
  const option = (label, name, options) =>
    select(label, name, options, choice[name], (/** @type {unknown} */ value = "") => show({[name]: value}))
  return page("Take rates", null, h(".stack.report",
    h(".pair.report-options", option("Period", "days", PERIODS), option("Titles", "order", ORDERS)), content))
}

/** @param {Json} report */
const tables = ({rows, titles, title_count}) => [
  section("Rows", rates("Row", rows, row => h("bdi", row.name)),
    hint("The take rate is plays for each time on screen. Search and More Like This count only plays.")),
  section("Titles on the home page", rates("Title", titles, title => titleLink(title.id, title.name)),
    title_count > titles.length && hint(`These are ${titles.length} of ${counted(title_count, "title")}.`)),
]

/** @param {string} noun @param {Json[]} entries @param {(entry: Json) => unknown} name */
function rates(noun, entries, name) {
  const compared = entries.filter(entry => entry.impressions >= MIN_IMPRESSIONS)
  const best = Math.max(...compared.map(entry => entry.take_rate))
  return table(`Take rate by ${noun.toLowerCase()}`, [
    textColumn(noun, name),
    numberColumn("On screen", entry => entry.impressions ? number(entry.impressions) : "–"),
    numberColumn("Plays", entry => number(entry.plays)),
    numberColumn("Take rate", entry => share(entry.take_rate)),
    column("Compared", entry => compared.includes(entry) && bar(`Take rate of ${entry.name}`, entry.take_rate / best)),
  ], entries, "Nothing was shown or played in this period.")
}

// @ts-check
// Imports a catalogue file. A node reads it as `marquee import` does, and the editor checks the result first.
import {fill, h} from "../frame/dom.js"
import {field, form, select} from "../frame/forms.js"
import {ask, describe, Refusal} from "../staff/api.js"
import {some} from "../staff/format.js"
import {bar, column, hint, numberColumn, table, textColumn} from "../staff/parts.js"
import {capitalized, counted, dropZone, fileButton, items, page, query, section} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

const MAX_FILE_BYTES = 32 << 20
const BATCH_CHARACTERS = 500_000
const REQUEST_SECONDS = 180
const SHOWN_TITLES = 5
const SHOWN_PROBLEMS = 200
export const DATE_ORDERS = [["", "Detected"], ["dmy", "Day first"], ["mdy", "Month first"]]
const EMPTY_CELLS = [["", "Keep the field"], ["true", "Clear the field"]]
const ID_SOURCES = [["", "From the file"], ["true", "Made from names"]]

/** The node's advice names the command's flags. @param {string} text */
export function inOwnWords(text) {
  const flags = /(pass )?--(columns|values|sheet|encoding|date-order)\b( (?=[A-Z]+\b|dmy|mdy|"))?/g
  const advice = text.replace("pass --make-ids", "set “IDs” to “Made from names”")
  return advice.replace(flags, (_, verb, flag, value) =>
    `${verb ? "set " : ""}“${capitalized(flag.replace("-", " "))}”${value ? " to " : ""}`)
}

export function importScreen() {
  const content = h(".stack")
  /** @param {File[]} files */
  const take = ([file]) => fill(content, filePanels(file))
  const words = "Drop a CSV, xlsx or JSON catalogue here. Nothing is imported until you have seen the preview."
  return page("Import", null, dropZone(words, fileButton("Choose a catalogue", {}, take), take), content)
}

/** @param {File} file */
function filePanels(file) {
  const preview = h(".stack")
  const optional = {required: false, placeholder: "Detected"}
  /** @param {string} name */
  const keyOf = name => name.replace(/[,=]/g, " ").trim()
  const pairs = () => items(options.elements.columns.value)
  /** @param {string} name */
  const isNamed = name => pairs().some(pair => keyOf(pair.split("=")[0]).toLowerCase() === keyOf(name).toLowerCase())
  /** @param {string} name @param {string} target */
  function remap(name, target) {
    const others = pairs().filter(pair => pair.split("=")[0].trim() !== keyOf(name))
    options.elements.columns.value = [...others, `${keyOf(name)}=${target}`].join(",")
    options.requestSubmit()
  }
  const options = form(h(".pair", field("Columns", "columns", {required: false, placeholder: "Nr=video_id,Name=title"}),
    field("Sheet", "sheet", optional), field("Encoding", "encoding", optional),
    select("Date order", "date_order", DATE_ORDERS, ""),
    select("IDs", "make_ids", ID_SOURCES, ""),
    select("Empty cells", "clear_empty", EMPTY_CELLS, "")), "Read the file", async (/** @type {Json} */ values) => {
    if (file.size > MAX_FILE_BYTES) throw new Refusal(413, "The file is over 32 MiB. Split it, or use marquee import.")
    fill(preview, hint("Reading…"))
    const report = await ask("POST", `/api/v1/catalog-conversions?${query(values)}`, file, {seconds: REQUEST_SECONDS})
      .catch(error => {
        fill(preview)
        throw new Refusal(error.status, inOwnWords(error.message))
      })
    fill(preview, summary(report), findings(report), h(".columns", columns(report, isNamed, remap), samples(report)))
  }, {describe})
  options.querySelector("button").classList.remove("primary")
  queueMicrotask(() => options.requestSubmit())
  return [h("section.panel", h("h2.clipped", {dir: "auto"}, file.name), options), preview]
}

/**
 * An unknown column shows as not chosen, so that choosing to ignore it is a change.
 * @param {Json} report @param {(name: string) => boolean} isNamed @param {(name: string, target: string) => void} remap
 */
const columns = (report, isNamed, remap) => section("Columns", table("How the columns are read", [
  column("Column", use => h("bdi.clipped", use.name)),
  column("Field", use => h("select", {
    "aria-label": `Field for ${use.name}`,
    onchange: (/** @type {{target: HTMLSelectElement}} */ {target}) => remap(use.name, target.value),
  }, !use.field && !isNamed(use.name) && h("option", {selected: true, disabled: true}, "not chosen"),
  [...new Set(["ignore", ...report.fields, use.field ?? "ignore"])].map(name =>
    h("option", {selected: name === use.field}, name)))),
  column("First value", use => h("bdi.clipped", use.example)),
], report.columns, "The file has no columns."))

/** @param {Json} report */
const samples = report => section("The first titles", table("First titles", [
  column("ID", ({title}) => h("code.clipped", title.video_id)),
  column("Name", ({title}) => h("bdi.clipped", title.title ?? "")),
  column("Year", ({title}) => title.release_year),
  column("Rating", ({title}) => (title.adult ? "Adults only" : title.maturity_rating)),
  numberColumn("Popularity", ({title}) => title.popularity),
], report.titles.slice(0, SHOWN_TITLES), "None."))

/** @param {Json[]} problems @param {number} count */
const problemTable = (problems, count) => [
  table("Refused rows", [
    numberColumn("Line", problem => problem.line), textColumn("Why", problem => inOwnWords(problem.why)),
  ], problems.slice(0, SHOWN_PROBLEMS), ""),
  count > Math.min(problems.length, SHOWN_PROBLEMS) && hint(`These are the first of ${counted(count, "row")}.`),
]

/** @param {Json} report */
const findings = ({warnings, problems, refused}) => [
  refused > 0 && section("Rows that will be left out", problemTable(problems, refused)),
  warnings.length > 0 && section("Warnings", h("ul.lines", warnings.map((/** @type {Json} */ warning) => h("li", h("p",
    inOwnWords(warning.message), warning.example && [" Found: ", h("bdi", warning.example)],
    warning.lines.length > 0 && ` (${counted(warning.count, "row")}, first on line ${warning.lines[0]})`))))),
]

/** @param {Json} report */
function summary({titles, refused, format, existing}) {
  const progress = h("div")
  const start = form([
    existing.length > 0 && h(".banner", h("p", `This changes ${counted(existing.length, "title")}: ${some(existing)}.`,
      " They keep the fields that the file lacks.")),
    hint("Unless the file has a state, new titles are live at once, and the others keep their state."),
    progress,
  ], `Import ${counted(titles.length, "title")}`, async () => {
    const result = await send(titles, share => fill(progress, bar("Progress of the import", share)))
    start.replaceWith(h(".stack", h("p.verdict", {role: "status"}, `${counted(result.imported, "title")} imported.`),
      result.refused > 0 && problemTable(result.problems, result.refused),
      h("p", h("a", {href: "/desk/titles"}, "Go to the titles"))))
  }, {describe})
  const counts = `${counted(titles.length, "title")}, and ${counted(refused, "row")} with errors`
  return section("Preview", h("p", `Read as ${format}: ${counts}.`), titles.length > 0 && start)
}

/** It is safe to send a title twice. @param {Json[]} entries @param {(share: number) => void} onProgress */
async function send(entries, onProgress) {
  const result = {imported: 0, refused: 0, problems: /** @type {Json[]} */ ([])}
  for (let first = 0; first < entries.length;) {
    let lines = ""
    let end = first
    while (end < entries.length && lines.length < BATCH_CHARACTERS) lines += `${JSON.stringify(entries[end++].title)}\n`
    onProgress(first / entries.length)
    const report = await ask("POST", "/api/v1/catalog/import", new Blob([lines]), {seconds: REQUEST_SECONDS})
      .catch(error => {
        error.message += ` At least ${result.imported} were imported. It is safe to try again.`
        throw error
      })
    result.imported += report.imported
    result.refused += report.refused
    for (const {line, why} of report.problems) result.problems.push({line: entries[first + line - 1].line, why})
    first = end
  }
  return result
}

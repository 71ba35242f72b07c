// @ts-check
// Experiments on the home page: starting and stopping them, and what they have shown so far.
import {fill, h} from "../frame/dom.js"
import {field, select} from "../frame/forms.js"
import {ask} from "../staff/api.js"
import {hint, numberColumn, status, table, textColumn} from "../staff/parts.js"
import {button, loaded, page, path, prompt, section} from "./parts.js"
import {number} from "./report-parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

const RANKERS = [
  ["standard", "Standard"], ["long_term", "All viewings count alike"], ["recent", "Only recent viewings"],
  ["viewings", "Without metadata"], ["metadata", "Only metadata"], ["popular", "The same for everybody"],
].map(([name, words]) => [name, `${words} (${name})`])

export function experimentsScreen() {
  const content = h("div")
  /** @returns {HTMLElement} */
  const show = () => fill(content, loaded(async () => {
    const {experiments} = await ask("GET", "/experiments", undefined, {seconds: 60})
    if (experiments.length) return experiments.map((/** @type {Json} */ one) => result(one, show))
    return section("None is running", hint("Compare two rankers in Top Picks, or two layouts of the home page."))
  }))
  return page("Experiments", [
    button("Compare rankers", "", () => compareRankers(show)),
    button("Compare layouts", "", () => compareLayouts(show)),
  ], show())
}

/** @param {Json} experiment @param {() => void} refresh */
function result(experiment, refresh) {
  const {name, rankers, winner} = experiment
  const arms = [experiment.with, experiment.without]
  return h("section.panel",
    h(".heading", h("h2", name), button("Stop", name, () => stop(name, refresh))),
    h("p", winner ? status(`${winner} wins`, "good") : status("No winner yet", "plain")),
    h("p", difference(experiment)),
    table(`Variants of ${name}`, [
      textColumn(rankers ? "Ranker" : "Variant", arm => h("code", arm.variant)),
      numberColumn("Profiles", arm => number(arm.profiles)),
      numberColumn("Profiles that played", arm => number(arm.played)),
      numberColumn("Plays", arm => number(arm.plays)),
    ], arms, ""),
    hint(rankers ? "Each profile sees both rankers’ titles in turns." : "Each profile sees one variant.",
      " The margin holds with 95% confidence, however often you look."))
}

/** @param {Json} experiment */
function difference({difference, margin, rankers, with: first, without: second}) {
  if (!first.plays && !second.plays) return "Nothing has been played."
  if (!difference) return "Neither leads."
  const leader = difference < 0 ? second : first
  const unit = rankers ? "of every 100 plays" : "plays for 100 profiles"
  return `${leader.variant} leads by ${number(100 * Math.abs(difference))} ± ${number(100 * margin)} ${unit}.`
}

/** @param {() => void} refresh */
const compareRankers = refresh => start("rankers", [
  h(".pair", select("First", "first", RANKERS, "standard"), select("Second", "second", RANKERS, "recent")),
  field("Percent of profiles that take part", "percent", {type: "number", min: 1, max: 100, value: 50}),
], refresh)

/** @param {() => void} refresh */
const compareLayouts = refresh => start("layouts", [
  h(".pair", field("First", "first", {value: "personal"}), field("Second", "second", {value: "fixed"})),
  hint("personal orders the rows for each profile, and fixed gives all one order. ",
    "top_10+no:popular puts one row first and leaves another out."),
  field("Percent of profiles that get the first", "percent", {type: "number", min: 1, max: 99, value: 50}),
], refresh)

/** @param {string} subject @param {unknown[]} fields @param {() => void} refresh */
const start = (subject, fields, refresh) => prompt(`Compare ${subject}`, [
  field("Name", "name", {maxlength: 64, pattern: "[\\w\\-]+", title: "Letters, digits, - and _"}), fields,
], "Start", ({name, first, second, percent}) =>
  ask("PUT", path`/experiments/${name}`, {[subject]: [first.trim(), second.trim()], percent: Number(percent)})
    .then(refresh))

/** @param {string} name @param {() => void} refresh */
const stop = (name, refresh) => prompt(`Stop ${name}`,
  h("p", "All profiles get the usual page again, and the results are deleted."), "Stop the experiment",
  () => ask("DELETE", path`/experiments/${name}`).then(refresh), {isDanger: true})

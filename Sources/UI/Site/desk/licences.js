// @ts-check
// A title's licence windows, blackouts and take-down.
import {h} from "../frame/dom.js"
import {field} from "../frame/forms.js"
import {ask, may} from "../staff/api.js"
import {hint, numberColumn, table, textColumn} from "../staff/parts.js"
import {button, capitalized, checkbox, fromLocalTime, items, livePanel, moment, path, postOnce, prompt, TIME_ZONE}
  from "./parts.js"
import {askToTakeDown} from "./take-down.js"

/** @typedef {import("../staff/api.js").Json} Json */

const PLANS = ["basic", "standard", "premium"]

/** @param {Json} window */
export const windowScope = ({territories, plans}) =>
  `${territories.join(", ") || "All countries"} (${plans.join(", ") || "all plans"})`

/** @param {Json} window */
function period({starts_at_ms, ends_at_ms}) {
  const words = [starts_at_ms && `from ${moment(starts_at_ms)}`, ends_at_ms && `until ${moment(ends_at_ms)}`]
  return capitalized(words.filter(Boolean).join(" ") || "always")
}

/** @param {string} route @param {() => void} onChange */
function addWindow(route, onChange) {
  const time = {type: "datetime-local", required: false}
  const post = postOnce(`${route}/windows`, onChange)
  prompt("Add a licence window", [
    field("Countries, such as GB, IE", "territories", {required: false, placeholder: "All countries"}),
    h(".actions", {role: "group", "aria-label": "Plans"}, PLANS.map(plan => checkbox(capitalized(plan), plan, true))),
    field(`From (${TIME_ZONE})`, "from", time), field(`Until (${TIME_ZONE})`, "until", time),
    checkbox("A blackout, which forbids the title", "is_blackout"),
  ], "Add the window", values => {
    const plans = PLANS.filter(plan => values[plan])
    if (!plans.length) throw new Error("Choose at least one plan.")
    const territories = items(values.territories.toUpperCase().replace(/[\s;]+/g, ","))
    return post({
      territories, is_blackout: !!values.is_blackout,
      plans: plans.length === PLANS.length ? [] : plans,
      starts_at_ms: fromLocalTime(values.from), ends_at_ms: fromLocalTime(values.until),
    }).catch(error => {
      const [, name, index] = error.pointer.split("/")
      if (name === "territories" && index) error.message = `${territories[index]} is no country’s ISO 3166 code.`
      throw error
    })
  })
}

/** @param {string} id @param {() => void} onRightsChange @param {AbortSignal} signal @param {() => Json} saved */
export function licences(id, onRightsChange, signal, saved) {
  const route = path`/api/v1/licences/${id}`
  /** @type {Json[]} */
  let windows = []
  function onChange() {
    panel.refresh()
    onRightsChange()
  }
  /** @param {Json} window */
  function remove(window) {
    const isLast = !window.is_blackout && windows.filter(other => !other.is_blackout).length === 1
    const effect = isLast ? " It is the last one, so the title will then play nowhere." : ""
    prompt("Remove this window", h("p", `${windowScope(window)}. ${period(window)}.${effect}`), "Remove the window",
      () => ask("DELETE", `${route}/windows/${window.window_id}`).then(onChange), {isDanger: true})
  }
  const takeDown = () => askToTakeDown(id, saved(), onChange)
  const open = () => prompt("Open the title everywhere", h("p", "It will play in all countries and on all plans."),
    "Open it", () => ask("DELETE", `${route}/closure`).then(onChange), {isDanger: true})
  /** @param {Json} rights */
  function draw(rights) {
    windows = rights.windows
    const isDown = rights.taken_down_at_ms !== undefined
    return [
      isDown && h("p.alert", `Taken down on ${moment(rights.taken_down_at_ms)}: `, h("bdi", rights.taken_down_why)),
      rights.is_closed && h("p.alert", "Closed: it plays nowhere until you add a window or open it everywhere."),
      table("Licence windows", [
        textColumn("Where", window => `${window.is_blackout ? "Blackout: " : ""}${windowScope(window)}`),
        textColumn("When", period),
        numberColumn("Action", window => may("licensing")
          && button("Remove", windowScope(window), () => remove(window), {key: window.window_id})),
      ], windows, `It has no window${isDown || rights.is_closed ? "" : ", so it may be shown everywhere"}.`),
      may("licensing") ? h(".actions", button("Add a window", "", () => addWindow(route, onChange)),
        rights.is_closed && button("Open everywhere", "", open),
        isDown ? button("Undo the take-down", "", () => ask("DELETE", `${route}/take-down`).then(onChange))
          : button("Take down", "", takeDown)) : hint("Changing licences needs the role licensing."),
    ]
  }
  const panel = livePanel("Licences", route, 30, draw, signal)
  return panel.element
}

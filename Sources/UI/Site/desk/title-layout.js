// @ts-check
// Arranges a title's panels. A series has too many for one page, so it shows those of one task at a time.
import {fill, h} from "../frame/dom.js"
import {capitalized, parameter} from "./parts.js"

const FILM = [
  ["details", "markers", "lists", "review", "tracks", "versions", "episodes"], ["checks", "video", "licences", "artwork"],
]
/** Each task's columns. @type {Record<string, string[][]>} */
const TASKS = {
  episodes: [["schedule", "episodes"]],
  details: [["details"], ["lists", "versions"]],
  video: [["video", "tracks"], ["review", "markers"]],
  artwork: [["artwork"], ["video"]],
  publishing: [["checks"], ["licences"]],
}

export class TitleLayout {
  /** By name, where the editor draws each panel. @type {Record<string, HTMLElement>} */
  places = Object.fromEntries([...FILM.flat(), "schedule"].map(name => [name, h(".stack")]))
  #tabs = h(".tasks", {role: "group", "aria-label": "Task"}, Object.keys(TASKS).map(task =>
    h("button.chip", {value: task, onclick: () => this.#choose(task)}, capitalized(task))))
  #columns = h("div")
  element = h(".stack", this.#tabs, this.#columns)
  #task = Object.hasOwn(TASKS, parameter("task")) ? parameter("task") : "episodes"
  /** @type {string[][]} */
  #shown = []

  /** @param {boolean} isSeries */
  arrange(isSeries) {
    this.#tabs.hidden = !isSeries
    for (const tab of this.#tabs.children) tab.setAttribute("aria-pressed", tab.value === this.#task)
    const wanted = isSeries ? TASKS[this.#task] : FILM
    // Moving a panel would take its focus, and stop its video.
    if (wanted === this.#shown) return
    this.#shown = wanted
    this.#columns.className = wanted.length > 1 ? "columns" : ""
    fill(this.#columns, wanted.map(names => h(".stack", names.map(name => this.places[name]))))
  }

  /** Gives the focus to a form control, in whichever task it is. @param {string} name */
  focus(name) {
    for (const place of ["details", "markers", "lists", "episodes"]) {
      const control = [...this.places[place].querySelectorAll("[name]")].find(one => one.getAttribute("name") === name)
      if (!(control instanceof HTMLElement)) continue
      if (!control.isConnected) this.#choose(Object.keys(TASKS).find(task => TASKS[task].flat().includes(place)) ?? "")
      return control.focus()
    }
  }

  /** @param {string} task */
  #choose(task) {
    this.#task = task
    const url = new URL(location.href)
    url.searchParams.set("task", task)
    url.searchParams.delete("adjust")
    history.replaceState(history.state, "", url)
    this.arrange(true)
  }
}

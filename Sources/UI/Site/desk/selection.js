// @ts-check
// The rows of a table that are ticked, and actions on all of them.
import {h} from "../frame/dom.js"
import {notice} from "../frame/notice.js"
import {Refusal} from "../staff/api.js"
import {column} from "../staff/parts.js"
import {button} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

export class Selection {
  /** @type {Set<string>} */
  #keys = new Set()
  /** @type {Json[]} */
  #rows = []
  /** What the last action could not do. */
  failures = h("p.alert", {role: "alert"})
  onChange = () => {}

  /** @param {string} key The field that identifies a row. */
  constructor(key) {
    this.key = key
  }

  /** The table's first column. @param {Json[]} rows */
  column(rows) {
    this.#rows = rows
    return column("Select", row => h("input", {
      type: "checkbox", "aria-label": `Select ${row.video_id}`, "data-key": row[this.key], "data-owned": true,
      checked: this.#keys.has(row[this.key]),
      onchange: (/** @type {{target: HTMLInputElement}} */ {target}) =>
        target.checked ? this.#keys.add(row[this.key]) : this.#keys.delete(row[this.key]),
    }))
  }

  /** @param {string} subject */
  allButton(subject) {
    return button("Select all", subject, () => {
      for (const box of this.#boxes()) if (!box.checked) box.click()
    })
  }

  /** @returns {HTMLInputElement[]} */
  #boxes() {
    return [...this.failures.closest("section").querySelectorAll("td input")]
  }

  get rows() {
    const rows = this.#rows.filter(row => this.#keys.has(row[this.key]))
    if (!rows.length) throw new Refusal(400, "Select at least one row first.")
    return rows
  }

  /** A row that fails stays ticked. @param {Json[]} rows @param {string} done @param {(row: Json) => unknown} act */
  async apply(rows, done, act) {
    const failures = []
    for (const row of rows) {
      try {
        await act(row)
        this.#boxes().find(box => box.checked && box.dataset.key === row[this.key])?.click()
      } catch (error) {
        failures.push(`${row.video_id}: ${/** @type {Error} */ (error).message}`)
      }
    }
    this.failures.textContent = failures.join("\n")
    notice(`${done}: ${rows.length - failures.length} of ${rows.length}.`)
    this.onChange()
  }
}

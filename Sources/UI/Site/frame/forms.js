// Fields, forms that say what went wrong, and dialogs.
import {fill, h, iconButton} from "./dom.js"
import {explain, requestNote} from "./problems.js"
import {t} from "./texts.js"

export const field = (label, name, more) => h("label.field", h("span", label), h("input", {name, required: true, dir: "auto", ...more}))
export const passwordField = (label, more) => field(label, "password", {type: "password", autocomplete: "current-password", ...more})
export const newPasswordField = (label, name) => field(label, name, {type: "password", autocomplete: "new-password", minlength: 8})
export const pinField = more => field(t("PIN"), "pin", {type: "password", inputmode: "numeric", pattern: "[0-9]{4,8}", maxlength: 8, autocomplete: "off", class: "pin",
  title: t("A PIN has four to eight digits."), ...more})

/** `options` are pairs of value and words. */
export function select(label, name, options, chosen, onchange = () => {}) {
  return h("label.field", h("span", label), h("select", {name, onchange: event => onchange(event.target.value)},
    options.map(([value, words]) => h("option", {value, selected: value === chosen}, words))))
}

/** Buttons of which one is down. `options` are pairs of a value of any kind and what is shown. */
export function choices(label, options, chosen, choose) {
  const buttons = options.map(([value, words, name]) => h("button", {
    type: "button", "aria-pressed": String(value === chosen), "aria-label": name,
    onclick({currentTarget}) {
      for (const button of buttons) button.setAttribute("aria-pressed", button === currentTarget)
      choose(value)
    },
  }, words))
  return h(".choices", {role: "group", "aria-label": label}, h("span", {"aria-hidden": "true"}, label), buttons)
}

/** `submit` gets the fields' values by their names. `describe` puts its failure into words. */
export function form(fields, label, submit, {isDanger = false, describe = explain} = {}) {
  const alert = h("p.alert", {role: "alert"})
  const button = h(`button.button.${isDanger ? "danger" : "primary"}`, label)
  const made = h("form", {
    async onsubmit(event) {
      event.preventDefault()
      if (button.hasAttribute("aria-busy")) return
      button.setAttribute("aria-busy", true)
      fill(alert)
      try {
        await submit(Object.fromEntries(new FormData(made)))
      } catch (problem) {
        const {text, way} = describe(problem)
        fill(alert, text, way && [" ", h("a", {href: way.href}, way.label)], requestNote(problem))
        made.elements[problem.pointer?.slice(1) ?? "password"]?.select?.()
      }
      button.removeAttribute("aria-busy")
    },
  }, fields, alert, button)
  return made
}

/** It is open, and gone when it is closed: by Escape, its button, or a click beside it. */
export function dialog(kind, heading, ...content) {
  document.querySelector("dialog[open]")?.close()
  const title = h("h2", heading), opener = document.activeElement
  const onclose = () => {
    made.remove()
    // Chromium 87 does not give the focus back.
    if (document.activeElement === document.body) opener?.focus({preventScroll: true})
  }
  const made = h(`dialog.${kind}`, {
    "aria-label": title.textContent, onclose, onmousedown: event => event.target === made && made.close(),
  }, h("div", title, content, iconButton("close", t("Close"), () => made.close())))
  document.body.append(made)
  made.showModal()
  return made
}

/** A form in a dialog, which closes when it has gone well. */
export function formDialog(heading, fields, label, submit, options) {
  const made = dialog("sheet", heading, form(fields, label, async values => {
    await submit(values)
    made.close()
  }, options))
  return made
}

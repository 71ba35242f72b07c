// @ts-check
// On-screen keyboards for a remote control. The television's own would cover the results.
import {h, icon} from "../frame/dom.js"
import {t} from "../frame/texts.js"

/** @param {HTMLInputElement} input */
export const searchKeyboard = input => keyboard(input, "letters", "abcdefghijklmnopqrstuvwxyz1234567890 ")

/** @param {HTMLInputElement} input */
export const numberPad = input => keyboard(input, "digits", "1234567890")

/** @param {HTMLInputElement} input @param {string} kind @param {string} characters */
function keyboard(input, kind, characters) {
  /** @param {string} text */
  const set = text => {
    input.value = text.slice(0, input.maxLength)
    input.dispatchEvent(new Event("input"))
  }
  const erase = () => set([...input.value].slice(0, -1).join(""))
  const keys = [...characters].map((character, index) => {
    const attributes = {type: "button", autofocus: index === 0, onclick: () => set(input.value + character)}
    return character === " " ? h("button.broad", attributes, t("Space")) : h("button", attributes, character)
  })
  /** The remote's digits, or a real keyboard. @param {KeyboardEvent} event */
  const onkeydown = event => {
    if (event.ctrlKey || event.metaKey || event.altKey) return
    if (event.key === "Backspace") erase()
    else if (event.key.length === 1 && event.key >= " ") set(input.value + event.key)
    else return
    event.preventDefault()
  }
  input.removeAttribute("autofocus")
  return h(`.keyboard.${kind}`, {role: "group", "aria-label": t("Keyboard"), onkeydown}, keys,
    h("button.broad", {type: "button", "aria-label": t("Delete"), onclick: erase}, icon("erase")))
}

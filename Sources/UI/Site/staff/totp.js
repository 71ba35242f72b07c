// @ts-check
// Enrols an authenticator app in three dialogs: the password, the app's first code, and the recovery codes.
import {h} from "../frame/dom.js"
import {dialog, field, formDialog, passwordField} from "../frame/forms.js"
import {askSignedOut, describe} from "./api.js"
import {hint} from "./parts.js"

/** @typedef {import("./api.js").Json} Json */

export const ENROL = "Set up an authenticator app"
const PATH = "/api/v1/staff/totp"

const codeField = () => field("Code", "code", {autocomplete: "one-time-code", spellcheck: "false"})

/**
 * The fields of a sign-in. One for the code appears once a node has asked for it.
 * @param {(values: Json) => Promise<unknown>} send
 */
export function credentials(send) {
  const password = passwordField("Password")
  const code = codeField()
  return {
    fields: [field("Name", "name", {autocomplete: "username", autofocus: true}), password],
    submit: (/** @type {Json} */ values) => send(values).catch(error => {
      if (error.pointer === "/code") {
        password.after(code)
        code.querySelector("input")?.focus()
      }
      throw error
    }),
  }
}

export function enrol() {
  const {fields, submit} = credentials(async values => confirm(values, await askSignedOut(PATH, values)))
  formDialog(ENROL, fields, "Continue", submit, {describe})
}

/** @param {Json} member @param {Json} offer */
function confirm({name, password}, {secret, uri}) {
  const fields = [
    hint("Type this key into the app, then enter the code that it shows."),
    h("code", secret.match(/.{4}/g).join(" ")), h("a.button.small", {href: uri}, "Open in an app on this device"),
    codeField(),
  ]
  formDialog(ENROL, fields, "Confirm", async (/** @type {Json} */ {code}) => {
    const answer = await askSignedOut(`${PATH}/confirmation`, {name, password, code})
    dialog("sheet", "Keep these recovery codes",
      hint("Each replaces the app’s code once. They are not shown again. Sign in with the app’s next code."),
      h("pre", answer.recovery_codes.join("\n")))
  }, {describe})
}

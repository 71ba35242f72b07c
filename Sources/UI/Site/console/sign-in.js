// @ts-check
// The way in: a staff password, or an operator's token, which needs no quorum.
import {h} from "../frame/dom.js"
import {field, form, passwordField} from "../frame/forms.js"
import {describe, signIn, useToken} from "./api.js"
import {hint} from "./parts.js"

/** @typedef {import("./api.js").Json} Json */

/** @param {string} reason Why the last session has ended, or empty. @param {() => void} onSignIn */
export function signInPage(reason, onSignIn) {
  const fields = [field("Name", "name", {autocomplete: "username", autofocus: true}), passwordField("Password")]
  const byPassword = form(fields, "Sign in", (/** @type {Json} */ values) => signIn(values).then(onSignIn, error => {
    if (error.status === 503) error.message += " Without a quorum, sign in with a token."
    throw error
  }), {describe})
  const byToken = form([
    hint("A password cannot be checked without a quorum. This prints a token:"),
    h("code", "marquee token --scope operations --secret-file FILE"),
    field("Token", "token", {type: "password", autocomplete: "off"}),
  ], "Use the token", (/** @type {Json} */ values) => useToken(values.token.trim()).then(onSignIn), {describe})
  return h(".door", h(".panel", h("h1", "Console"), reason && h("p.alert", {role: "alert"}, reason), byPassword,
    h("details", h("summary", "Sign in with a token"), byToken)))
}

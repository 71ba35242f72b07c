// @ts-check
// Changing the account's email address: the dialog, and the pages that its emails link to.
import {ask} from "../frame/api.js"
import {fill, h} from "../frame/dom.js"
import {field, form, formDialog, passwordField} from "../frame/forms.js"
import {explain} from "../frame/problems.js"
import {reload} from "../frame/router.js"
import {t} from "../frame/texts.js"
import {door} from "./door.js"

/** @typedef {Record<string, string>} Values */

export function changeEmail() {
  const fields = [
    field(t("New email address"), "email", {type: "email", autocomplete: "email"}),
    passwordField(t("Account password")),
    h("p.hint", t("Your email address changes when you open the link that we send to the new one.")),
  ]
  formDialog(t("Change email"), fields, t("Send the link"), async (/** @type {Values} */ values) => {
    await ask("PUT", "/account/email-change", values)
    reload()
  })
}

export async function cancelEmailChange() {
  await ask("DELETE", "/account/email-change")
  reload()
}

/**
 * It waits for a click, because mail filters open the links in an email.
 * @param {string} step @param {string} label @param {string} result
 */
function codePage(step, label, result) {
  const code = location.hash.slice(1), place = h("div", {role: "status"})
  // The usual advice for a bad code is a password reset, which would not help here.
  const describe = (/** @type {Error} */ problem) => ({...explain(problem), way: undefined})
  const typedCode = !code && field(t("The code from your email"), "code")
  fill(place, form(typedCode, label, async (/** @type {Values} */ values) => {
    await ask("PUT", `/account/email-change/${step}`, {code, ...values})
    fill(place, h("p", result))
  }, {describe}))
  return door(t("Your email address"), place, h("p", h("a", {href: "/account"}, t("Go to your account"))))
}

export const confirmNewEmail = () =>
  codePage("confirmation", t("Confirm email address"), t("From now on, sign in with your new email address."))

export const keepEmail = () =>
  codePage("refusal", t("Keep my email address"), t("The change is cancelled. Your email address stays as it is."))

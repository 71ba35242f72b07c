// @ts-check
// Sends the confirmation email again. Its link also clears a bounce.
import {ask} from "../frame/api.js"
import {h} from "../frame/dom.js"
import {formDialog} from "../frame/forms.js"
import {notice} from "../frame/notice.js"
import {explain, orSay} from "../frame/problems.js"
import {t} from "../frame/texts.js"

async function send() {
  await ask("POST", "/account/confirmation-emails")
  notice(t("The link is on its way."))
}

/** @param {Error} problem Why it is needed. */
export const offerConfirmation = problem =>
  formDialog(t("Confirm email address"), h("p", explain(problem).text), t("Send a new link"), send)

export const confirmationButton = () => h("button.button", {onclick: orSay(send)}, t("Send a new link"))

export const bounceBanner = () => h(".banner", {role: "status"},
  h("p", t("Our emails don’t reach you. Change your email address, or confirm that it works again.")),
  confirmationButton())

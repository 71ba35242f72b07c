// @ts-check
// The optional question that the membership page shows once a subscription is cancelled.
import {ask} from "../frame/api.js"
import {fill, h} from "../frame/dom.js"
import {field, form} from "../frame/forms.js"
import {t} from "../frame/texts.js"

/** As in Billing/Customer/CancellationReason.swift. */
const reasons = () => [
  ["price", t("It costs too much")], ["content", t("There’s too little that I want to watch")],
  ["little_use", t("I don’t use it enough")], ["quality", t("It doesn’t play well")],
  ["other_service", t("I’m moving to another service")], ["other", t("Something else")],
]

export function reasonQuestion() {
  const options = reasons().map(([value, words]) =>
    h("label.check", h("input", {type: "radio", name: "reason", value, required: true}), words))
  const heading = t("Will you tell us why?")
  const made = h("section.panel", h("h2", heading), form([
    h(".options", {role: "radiogroup", "aria-label": heading}, options),
    field(t("Anything else? (optional)"), "comment", {required: false, maxlength: 250}),
  ], t("Send"), async (/** @type {Record<string, string>} */ values) => {
    await ask("PUT", "/billing/subscription/cancellation-reason", values)
    fill(made, h("p", {role: "status"}, t("Thank you for telling us.")))
  }))
  return made
}

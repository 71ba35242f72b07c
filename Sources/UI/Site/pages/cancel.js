// @ts-check
// Asks for a link that cancels a subscription without a password. Billing serves the link's page, /cancel/CODE.
import {ask} from "../frame/api.js"
import {fill, h} from "../frame/dom.js"
import {field, form} from "../frame/forms.js"
import {explain} from "../frame/problems.js"
import {t} from "../frame/texts.js"
import {door} from "./door.js"

/** @param {any} problem */
const describe = problem => [404, 409].includes(problem.status)
  ? {...explain(problem), text: t("We can’t send the link. Please sign in to cancel."), way: undefined}
  : explain(problem)

export function cancelByEmail() {
  const place = h("div", {role: "status"})
  fill(place, form([
    h("p", t("We’ll email you a link to cancel. You don’t need your password.")),
    field(t("Email"), "email", {type: "email", autocomplete: "email", autofocus: true}),
  ], t("Send the link"), async (/** @type {{email: string}} */ {email}) => {
    await ask("POST", "/cancellation-links", {email})
    fill(place, h("p", t("If {0} has a subscription, the link is on its way. Open it to finish cancelling.", email)))
  }, {describe}))
  return door(t("Cancel a subscription"), place, h("p", h("a", {href: "/membership"}, t("Cancel in your account"))))
}

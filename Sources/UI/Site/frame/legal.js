// @ts-check
// The links to the operator's terms, privacy and contact pages, and to the cancellation page.
import {isTelevision} from "../tv/layout.js"
import {brand} from "./brand.js"
import {fill, h} from "./dom.js"
import {t} from "./texts.js"

const published = () => [["terms", t("Terms of Service")], ["privacy", t("Privacy Policy")], ["contact", t("Contact")]]
  .filter(([page]) => brand.legal[page])

// compat sellsPlans: the server's field, not a browser's
export const cancelLink = () => brand.sellsPlans && h("a", {href: "/cancel"}, t("Cancel a subscription"))

export function drawFooter() {
  fill(document.querySelector("body > footer"),
    published().map(([page, name]) => h("a", {href: `/legal/${page}`}, name)), cancelLink())
}

/** What signing up accepts: the versions, and the sentence that links to exactly those. */
export function consent() {
  const pages = published().filter(([page]) => page !== "contact")
  if (!pages.length) return {}
  const links = pages.map(([page, name]) =>
    h("a", {href: `/legal/${page}?version=${brand.legal[page]}`, target: !isTelevision && "_blank"}, name))
  /** @type {string} */
  const words = links.length === 1 ? t("By creating an account, you accept the {0}.", "{0}")
    : t("By creating an account, you accept the {0} and the {1}.", "{0}", "{1}")
  return {
    accepted: Object.fromEntries(pages.map(([page]) => [page, brand.legal[page]])),
    sentence: h("p.hint", words.split(/\{(\d)\}/).map((part, index) => index % 2 ? links[Number(part)] : part)),
  }
}

// @ts-check
// The operator's reports.
import {h} from "../frame/dom.js"
import {page, parameter} from "./parts.js"
import {subscriberReport} from "./subscriber-report.js"
import {viewingReport} from "./viewing-report.js"

/** @param {AbortSignal} signal */
export function reportsScreen(signal) {
  const isViewing = parameter("of") !== "subscribers"
  /** @param {string} name @param {boolean} isShown */
  const link = (name, isShown) => h(`a.button.small${isShown ? ".primary" : ""}`,
    {href: `/desk/reports?of=${name.toLowerCase()}`, "aria-current": isShown && "page"}, name)
  return page("Reports", [link("Viewing", isViewing), link("Subscribers", !isViewing)],
    h(".stack.report", isViewing ? viewingReport(signal) : subscriberReport(signal)))
}

// @ts-check
// The operator's reports.
import {h} from "../frame/dom.js"
import {episodeReport} from "./episode-report.js"
import {capitalized, page, parameter} from "./parts.js"
import {cancellationReport, retentionReport} from "./retention-report.js"
import {subscriberReport} from "./subscriber-report.js"
import {viewingReport} from "./viewing-report.js"

const REPORTS = Object.entries({
  viewing: viewingReport, episodes: episodeReport, subscribers: subscriberReport, retention: retentionReport,
  cancellations: cancellationReport,
})

/** @param {AbortSignal} signal */
export function reportsScreen(signal) {
  const [shown, show] = REPORTS.find(([name]) => name === parameter("of")) ?? REPORTS[0]
  const links = REPORTS.map(([name]) => h(`a.button.small${name === shown ? ".primary" : ""}`,
    {href: `/desk/reports?of=${name}`, "aria-current": name === shown && "page"}, capitalized(name)))
  return page("Reports", links, h(".stack.report", show(signal)))
}

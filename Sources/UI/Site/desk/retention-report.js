// @ts-check
// Which month's subscribers stayed, and why the others left.
import {h} from "../frame/dom.js"
import {bar, column, hint, numberColumn, table, textColumn} from "../staff/parts.js"
import {section} from "./parts.js"
import {billingReport, monthName, number, percent} from "./report-parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

const MAX_COMMENTS = 200
/** @type {Record<string, string>} */
const REASONS = {
  price: "It costs too much", content: "Too little to watch", little_use: "Not used enough",
  quality: "It does not play well", other_service: "Moving to another service", other: "Something else",
}

/** @param {Json} cohort @param {number} later */
function retained({joined, subscribers}, later) {
  const share = subscribers[later] / joined
  return Number.isFinite(share) && h("span", {"--share": share, title: number(subscribers[later])}, percent(share))
}

/** @param {AbortSignal} signal */
export const retentionReport = signal => billingReport("/billing/retention", "retention", signal, (report, download) => {
  /** @type {Json[]} */
  const cohorts = report.cohorts.filter((/** @type {Json} */ cohort) => cohort.joined)
  const months = Array.from({length: cohorts[0]?.subscribers.length ?? 0}, (_, later) =>
    numberColumn(`Month ${later}`, cohort => retained(cohort, later)))
  return h("section.panel.retention", h(".heading", h("h2", "Retention by the month of the first payment"), download),
    table("Retention", [
      column("Joined in", cohort => monthName(cohort.month)),
      numberColumn("Accounts", cohort => number(cohort.joined)), ...months,
    ], cohorts, "Nobody began to pay in these months."),
    hint("The share that was paying at the end of each month. Month 0 is the one in which they joined. Each row’s last",
      " figure is today’s. Customers who came back count again."))
})

/** @param {Json[]} rows */
const answers = rows => rows.reduce((sum, row) => sum + row.answers, 0)

/** @param {AbortSignal} signal */
export const cancellationReport = signal =>
  billingReport("/billing/cancellation-reasons", "cancellations", signal, (report, download) => {
    /** @type {Json[]} */
    const rows = report.rows
    const total = answers(rows)
    const reasons = Object.entries(REASONS)
      .map(([reason, words]) => ({words, count: answers(rows.filter(row => row.reason === reason))}))
      .filter(({count}) => count).sort((a, b) => b.count - a.count)
    const comments = rows.filter(row => row.comment).reverse()
    return [
      h("section.panel", h(".heading", h("h2", "Reasons for cancelling"), download), table("Reasons", [
        column("Reason", row => row.words), numberColumn("Answers", row => number(row.count)),
        numberColumn("Share", row => percent(row.count / total)),
        column("Shares compared", row => bar(row.words, row.count / total)),
      ], reasons, "Nobody gave a reason in these months."), hint("The question is optional, and follows the cancellation.")),
      section("In their own words", table("Comments", [
        column("Month", row => monthName(row.month)), column("Reason", row => REASONS[row.reason]),
        textColumn("Comment", row => h("bdi", row.comment)),
      ], comments.slice(0, MAX_COMMENTS), "None."), comments.length > MAX_COMMENTS && hint("The CSV file has more.")),
    ]
  })

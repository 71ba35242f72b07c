// @ts-check
// Subscribers, trials, churn and revenue by month.
import {h} from "../frame/dom.js"
import {column, numberColumn, table, tile} from "../staff/parts.js"
import {barChart} from "./bar-chart.js"
import {capitalized, section} from "./parts.js"
import {billingReport, monthName, number, percent} from "./report-parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

const COUNTS = ["subscribers", "trials", "free", "new", "imported", "churned"]

/** @param {Json} sums One currency's. @param {string} figure */
const amount = (sums, figure) =>
  (sums[figure] / sums.unit).toLocaleString("en", {minimumFractionDigits: Math.round(Math.log10(sums.unit))})

/** @param {AbortSignal} signal */
export const subscriberReport = signal => billingReport("/billing/report", "subscribers", signal, ({months}, download) => [
  tiles(months.at(-1)), charts(months),
  h("section.panel", h(".heading", h("h2", "By month"), download), monthTable(months)),
])

/** @param {Json} month */
const tiles = month => h("dl.tiles",
  tile("Subscribers", number(month.subscribers), "plain", `${number(month.new)} new in ${monthName(month.month)}`),
  tile("Trials", number(month.trials), "plain", `${number(month.trials_converted)} converted`),
  tile("Churn", percent(month.churn_rate), "plain", `${number(month.churned)} left`),
  month.currencies.map((/** @type {Json} */ sums) =>
    tile("Recurring revenue", amount(sums, "recurring_revenue"), "plain", `${sums.currency} a month, without tax`)))

/** @param {Json[]} months */
function charts(months) {
  const labels = months.map(month => monthName(month.month))
  /** @param {string} heading @param {Record<string, (month: Json) => number>} figures */
  const chart = (heading, figures, format = number) => section(heading,
    barChart(labels, Object.entries(figures).map(([name, figure]) => ({name, values: months.map(figure)})), format))
  /** @param {Json} sums @param {number} index */
  const revenue = ({currency, unit}, index) => chart(`Revenue in ${currency}`, {
    Earned: month => month.currencies[index].revenue / unit,
    Recurring: month => month.currencies[index].recurring_revenue / unit,
  })
  return h(".columns", chart("Subscribers", {Paying: month => month.subscribers, Free: month => month.free}),
    chart("Trials", {Started: month => month.trials_started, Converted: month => month.trials_converted}),
    chart("Churn", {"Subscribers who left": month => 100 * month.churn_rate}, value => percent(value / 100)),
    months[0].currencies.map(revenue))
}

/** @param {Json[]} months */
const monthTable = months => table("Subscribers and revenue by month", [
  column("Month", month => monthName(month.month)),
  ...COUNTS.map(name => numberColumn(capitalized(name), month => number(month[name]))),
  numberColumn("Churn", month => percent(month.churn_rate)),
  numberColumn("Trials started", month => number(month.trials_started)),
  numberColumn("Converted", month => number(month.trials_converted)),
  ...months[0].currencies.flatMap((/** @type {Json} */ {currency}, /** @type {number} */ index) => [
    numberColumn(`Earned ${currency}`, month => amount(month.currencies[index], "revenue")),
    numberColumn(`Recurring ${currency}`, month => amount(month.currencies[index], "recurring_revenue")),
  ]),
], [...months].reverse(), "")

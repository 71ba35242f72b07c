// @ts-check
// A figure by day or by month, as bars. A table beside it must give the same numbers to screen readers.
import {h} from "../frame/dom.js"

/** A round number that is no less, and whose half is whole. @param {number} value */
function axisEnd(value) {
  const power = 10 ** Math.floor(Math.log10(Math.max(1, value)))
  return Math.ceil(value / (2 * power)) * 2 * power
}

/**
 * @param {string[]} labels @param {{name: string, values: number[]}[]} all
 * @param {(value: number) => string} format
 */
export function barChart(labels, all, format) {
  const values = all.flatMap(series => series.values)
  const top = axisEnd(Math.max(1, ...values))
  // Refunds can make a month's revenue negative.
  const depth = axisEnd(Math.max(0, -Math.min(...values)))
  const range = top + depth
  const groups = labels.map((label, at) => h("div",
    {title: [label, ...all.map(series => `${series.name}: ${format(series.values[at])}`)].join("\n")},
    all.map((series, index) => h(`span.series-${index}`,
      {"--from": (depth + Math.min(0, series.values[at])) / range, "--length": Math.abs(series.values[at]) / range}))))
  const description = `${all.map(series => series.name).join(" and ")}, ${labels[0]} to ${labels.at(-1)}`
  return h(".chart", {role: "img", "aria-label": description},
    h("ul.legend", all.map((series, index) => h(`li.series-${index}`, h("span", series.name)))),
    h(".scale", [top, top - range / 2, top - range].map(value => h("span", format(value)))), h(".bar-chart", groups),
    h(".times", h("span", labels[0]), h("span", labels.at(-1))))
}

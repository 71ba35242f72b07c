// @ts-check
// The pictures: a figure over time, the token ring, and a trace.
import {drawing, h} from "../frame/dom.js"
import {microseconds, timeOfDay} from "../staff/format.js"
import {hint} from "../staff/parts.js"

/** @typedef {import("../staff/api.js").Json} Json */
/** @typedef {{name: string, values: (number | undefined)[], summary?: number}} Series The legend shows its summary,
 * or else its last value. */
/**
 * @typedef {object} ChartOptions
 * @property {number} [minTop] The least end of the scale.
 * @property {(time: number) => string} [label]
 * @property {(index: number) => string | undefined} [link] With it, each point has a tooltip, and may lead to a URL.
 */

const MAX_ARCS = 2000

/** The least of 1, 2 and 5 times a power of ten that is no less. @param {number} value */
function roundedUp(value) {
  const power = 10 ** Math.floor(Math.log10(value))
  return [1, 2, 5, 10].map(step => step * power).find(top => top >= value) ?? value
}

/** @param {number[]} times Milliseconds since 1970. @param {Series[]} all @param {(value?: number) => string} format
 * @param {ChartOptions} options */
export function lineChart(times, all, format, {minTop = 1, label = timeOfDay, link} = {}) {
  if (times.length < 2) return hint("The chart starts within a minute of a node’s start.")
  const top = roundedUp(Math.max(minTop, ...all.flatMap(series => series.values.map(value => value ?? 0))))
  const first = times[0]
  const last = times[times.length - 1]
  const paths = all.map(({values}, index) => {
    const steps = values.map((value, at) => {
      if (value === undefined) return ""
      const point = `${(100 * (times[at] - first) / (last - first)).toFixed(2)} ${(100 - 100 * value / top).toFixed(2)}`
      return values[at - 1] === undefined ? `M${point}h0` : `L${point}`
    })
    return {d: steps.join(""), class: `series-${index}`}
  })
  const picture = drawing(100, {d: "M0 0h100M0 50h100M0 100h100", class: "grid-line"}, ...paths)
  picture.setAttribute("preserveAspectRatio", "none")
  const points = link && h(".points", times.map((time, at) => {
    const title = [label(time), ...all.map(({name, values}) => `${name}: ${format(values[at])}`)].join("\n")
    const href = link(at)
    return href ? h("a", {href, title, "aria-label": title}) : h("span", {title})
  }))
  return h(".chart",
    h("ul.legend", all.map(({name, values, summary}, index) =>
      h(`li.series-${index}`, h("span", `${name} `, h("b", format(summary ?? values.at(-1))))))),
    h(".scale", [top, top / 2, 0].map(value => h("span", format(value)))), h(".plot", picture, points),
    h(".times", h("span", label(first)), h("span", label(last))))
}

/** The upper edge of the bucket that has the percentile. @param {Json} histogram @param {number} share */
export function percentile(histogram, share) {
  let left = share * total(histogram)
  for (const bucket of histogram.buckets) {
    left -= bucket.count
    if (left <= 0) return Number(bucket.below_us ?? bucket.from_us)
  }
}

/** @param {Json} histogram @returns {number} */
export const total = histogram =>
  histogram.buckets.reduce((/** @type {number} */ sum, /** @type {Json} */ bucket) => sum + bucket.count, 0)

/** The golden angle keeps any number of neighbours apart. Red is left for nodes that are down. @param {number} index */
export const hue = index => 40 + (index * 107 + 170) % 280

/** Each token's arc, in its owner's colour. A node that is down has thin arcs. @param {Json[]} nodes */
export function ringPicture(nodes) {
  /** @type {{turn: number, owner: number}[]} */
  const tokens = nodes.flatMap((node, owner) => node.tokens.map(Number)
    .map((/** @type {number} */ token) => ({turn: token / 2 ** 64 + 0.5, owner})))
  tokens.sort((a, b) => a.turn - b.turn)
  /** @param {number} turn */
  const point = turn => [Math.sin, (/** @type {number} */ angle) => -Math.cos(angle)]
    .map(axis => (50 + 43 * axis(2 * Math.PI * turn)).toFixed(4)).join(" ")
  const arcs = nodes.map(() => "")
  // In a large ring, a sample of the tokens stands for their neighbours.
  const stride = Math.ceil(tokens.length / MAX_ARCS)
  tokens.filter((_, index) => index % stride === 0).forEach(({turn, owner}, index, drawn) => {
    const from = index ? drawn[index - 1].turn : drawn[drawn.length - 1].turn - 1
    // Too short to be seen, and rounding would give it any direction.
    if (turn - from < 1e-4) return
    // In two halves, since one arc cannot be a whole circle.
    arcs[owner] += `M${point(from)}A43 43 0 0 1 ${point((from + turn) / 2)}A43 43 0 0 1 ${point(turn)}`
  })
  return drawing(100, ...nodes.map((node, index) =>
    ({d: arcs[index], class: node.status, stroke: `hsl(${hue(index)} 55% 52%)`})))
}

/** Each step lasts until the next. @param {Json[]} events @param {number} totalMicroseconds */
export function waterfall(events, totalMicroseconds) {
  const end = Math.max(totalMicroseconds, events.at(-1)?.microseconds ?? 0, 1)
  return h("ol.waterfall", events.map((event, index) => {
    const length = (events[index + 1]?.microseconds ?? end) - event.microseconds
    return h("li", h("span", event.activity),
      h("span.lane", h("span", {"--from": event.microseconds / end, "--length": length / end})),
      h("span.number", microseconds(length)))
  }))
}

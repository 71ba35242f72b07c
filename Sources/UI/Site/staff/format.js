// @ts-check
// Figures as text. A figure that is not known is a dash.

/** @typedef {number | null | undefined} Figure */

export const UNKNOWN = "–"

/** @param {(value: number) => string} format @returns {(value: Figure) => string} */
const orUnknown = format => value => Number.isFinite(value) ? format(Number(value)) : UNKNOWN

/** Whole from 10 on. */
export const number = orUnknown(value => value.toLocaleString("en", {maximumFractionDigits: value < 10 ? 1 : 0}))

export const percent = orUnknown(share => `${number(share * 100)}%`)

/** For a share that may be far below 1%. */
export const share = orUnknown(value =>
  value < 0.01 ? `${(value * 100).toLocaleString("en", {maximumSignificantDigits: 2})}%` : percent(value))

export const bytes = orUnknown(count => {
  const units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"]
  const power = Math.min(Math.floor(Math.log2(Math.max(count, 1)) / 10), units.length - 1)
  return `${number(count / 1024 ** power)} ${units[power]}`
})

export const seconds = orUnknown(count => {
  if (count < 120) return `${number(count)} s`
  if (count < 7200) return `${number(count / 60)} min`
  if (count < 2 * 86_400) return `${number(count / 3600)} h`
  return `${number(count / 86_400)} days`
})

export const microseconds = orUnknown(count => {
  if (count < 1000) return `${Math.round(count)} µs`
  return count < 1e6 ? `${number(count / 1000)} ms` : seconds(count / 1e6)
})

export const timeOfDay = orUnknown(milliseconds => new Date(milliseconds).toLocaleTimeString("en-GB"))

/** At most three of them by name. @param {string[]} names */
export function some(names) {
  const shown = names.length > 3 ? [...names.slice(0, 2), `${names.length - 2} more`] : names
  return new Intl.ListFormat("en-GB").format(shown)
}

// @ts-check
// Amounts of money as staff type them.
import {Refusal} from "../staff/api.js"

/**
 * A point or a comma comes before the decimals.
 * @param {string} text @param {number} decimals @param {string} name Of the field.
 */
export function minorUnits(text, decimals, name) {
  const [, whole, fraction = ""] = text.trim().match(/^(\d{1,12})(?:[.,](\d+))?$/) ?? []
  if (!whole || fraction.length > decimals) {
    throw new Refusal(400, `Write the amount like ${(5).toFixed(decimals)}, without a thousands separator.`, `/${name}`)
  }
  return Number(whole + fraction.padEnd(decimals, "0"))
}

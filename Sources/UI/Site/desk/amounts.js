// @ts-check
// Amounts of money as staff type and read them.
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

/** Formats minor units. @param {import("../staff/api.js").Json} books An account's billing. */
export function amountsOf({currency_units}) {
  /** @param {string} currency */
  const decimals = currency => Math.round(Math.log10(currency_units[currency] ?? 1))
  /** @param {number} amount @param {string} currency */
  const plain = (amount, currency) => (amount / 10 ** decimals(currency)).toFixed(decimals(currency))
  /** @param {number} amount @param {string} currency */
  const money = (amount, currency) => `${currency} ${plain(amount, currency)}`
  return {decimals, plain, money}
}

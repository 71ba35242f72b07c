// @ts-check
// The dialogs that edit a price book's plans, prices and sellers.
import {h} from "../frame/dom.js"
import {field, select} from "../frame/forms.js"
import {Refusal} from "../staff/api.js"
import {hint} from "../staff/parts.js"
import {capitalized, checkbox, items, prompt, TIME_ZONE} from "./parts.js"
import {countryName, TIERS} from "./price-book.js"

/** @typedef {import("../staff/api.js").Json} Json */
/** @typedef {import("./price-book.js").PriceBook} PriceBook */

/** @type {Json} */
export const INTERVALS = {month: "Monthly", year: "Yearly", free: "Free"}
/** @type {Json} */
export const RESOLUTIONS = {480: "480p", 720: "720p", 1080: "1080p", 2160: "4K"}
const CURRENCIES = new Intl.DisplayNames("en", {type: "currency"})

/** @param {string} label @param {string} name @param {number} value @param {number} min @param {number} max */
const count = (label, name, value, min, max) => field(label, name, {type: "number", value: String(value), min, max})

/** @param {PriceBook} book @param {Json | undefined} known @param {() => void} onChange */
export function editPlan(book, known, onChange) {
  const plan = known ?? {name: "", interval: "month", tier: "standard", ...TIERS.standard}
  const isPublished = book.isPublished(plan.id)
  const intervals = Object.entries(INTERVALS).filter(([interval]) => !isPublished || interval === plan.interval)
  prompt(known ? "Edit the plan" : "New plan", [
    field("Name", "name", {value: plan.name, maxlength: 40}),
    h(".pair", select("Billing", "interval", intervals, plan.interval),
      select("Top resolution", "max_lines", Object.entries(RESOLUTIONS), String(plan.max_lines))),
    h(".pair", count("Streams at once", "max_streams", plan.max_streams, 1, 20),
      count("Downloads", "max_downloads", plan.max_downloads, 0, 100)),
    select("Catalogue tier", "tier", Object.keys(TIERS).map(tier => [tier, capitalized(tier)]), plan.tier),
    hint("A title’s licence can be limited to some tiers. All other titles play on every plan, even a free one."),
    isPublished && checkbox("Retired: only its present subscribers keep it", "is_retired", plan.is_retired),
  ], "Done", values => {
    const name = values.name.trim()
    if (!name || book.plans.some(other => other !== plan && other.name.toLowerCase() === name.toLowerCase())) {
      throw new Refusal(400, "Give the plan a name that no other plan has.", "/name")
    }
    plan.id ??= book.newPlanID(name)
    for (const market of values.interval === known?.interval ? [] : book.markets) {
      if (values.interval === "free") market.prices[plan.id] = 0
      else delete market.prices[plan.id]
    }
    Object.assign(plan, {name, interval: values.interval, tier: values.tier})
    plan.is_retired = values.is_retired ? true : undefined
    for (const limit of Object.keys(TIERS.basic)) plan[limit] = Number(values[limit])
    if (!known) book.plans.push(plan)
    onChange()
  })
}

/** @param {PriceBook} book @param {string | undefined} id @param {() => void} onChange */
export function editSeller(book, id, onChange) {
  const seller = id ? book.sellers[id] : {}
  prompt(id ? "Edit the seller" : "New seller", [
    field("Legal name", "name", {value: seller.name, maxlength: 120}),
    field("Postal address", "address", {value: seller.address, maxlength: 200}),
    field("Tax ID", "tax_id", {value: seller.tax_id, maxlength: 40}),
    !id && field("Invoice number prefix", "prefix", {value: "INV", pattern: "[A-Za-z]{1,8}", title: "Up to 8 letters"}),
  ], "Done", ({prefix, ...details}) => {
    const key = id ?? prefix.toUpperCase()
    if (!id && book.sellers[key]) throw new Refusal(400, "Another seller has this prefix.", "/prefix")
    book.sellers[key] = details
    onChange()
  })
}

/** @param {PriceBook} book @param {Json | undefined} known @param {() => void} onChange */
export function editMarket(book, known, onChange) {
  const sellers = Object.entries(book.sellers).map(([id, seller]) => [id, seller.name])
  if (!sellers.length || !book.plans.length) throw new Error("Add a seller and a plan first.")
  const market = known ?? {countries: [], currency: "USD", zone: TIME_ZONE, prices: {}}
  const currencies = Object.keys(book.listing.currencies).sort().map(code => [code, `${code}: ${CURRENCIES.of(code)}`])
  const zones = [...new Set([market.zone, "UTC", ...Intl.supportedValuesOf("timeZone")])].map(zone => [zone, zone])
  const optional = {required: false, inputmode: "decimal"}
  prompt(known ? "Edit the prices" : "New prices", [
    field("Countries", "countries",
      {value: market.countries.map(countryName).join(", "), placeholder: "Germany, Austria", required: false}),
    hint("For a state’s own tax, add prices for a code such as US-NY. The rest of its country needs prices too."),
    checkbox("Also every country that has no prices yet", "has_rest"),
    select("Currency", "currency", currencies, market.currency),
    book.plans.map(plan => plan.interval === "free"
      ? checkbox(`Offer ${plan.name} here`, `price-${plan.id}`, !known || Object.hasOwn(market.prices, plan.id))
      : field(`${plan.name}, per ${plan.interval}`, `price-${plan.id}`,
        {...optional, value: book.priceText(plan, market), placeholder: "Not sold here"})),
    h(".pair", field("Tax name", "tax_name", {value: market.tax?.name ?? "VAT", maxlength: 40}),
      field("Tax in %", "tax_rate", {...optional, value: market.tax && taxRate(market.tax), placeholder: "None"})),
    checkbox("The prices include the tax", "is_included", market.tax?.is_included ?? true),
    h(".pair", count("Free trial in days", "trial_days", market.trial_days ?? 0, 0, 90),
      select("Time zone", "zone", zones, market.zone)),
    select("Seller", "seller", sellers, market.seller),
  ], "Done", values => {
    const {currency, zone, seller} = values
    Object.assign(market, {
      countries: readCountries(book, market, values), prices: readPrices(book, values), tax: readTax(values),
      currency, zone, seller, trial_days: Number(values.trial_days) || undefined,
      approval_above: currency === market.currency ? market.approval_above : undefined,
    })
    if (!known) book.markets.push(market)
    onChange()
  })
}

/** In percent. @param {Json} tax */
export const taxRate = tax => String(Math.round(tax.basis_points * 100) / 10_000)

/** @param {PriceBook} book @param {Json} market @param {Json} values */
function readCountries(book, market, values) {
  /** @param {string} code */
  const isFree = code => (book.marketOf(code) ?? market) === market
  const codes = items(values.countries).map(text => book.countryCode(text))
  const taken = codes.find(code => !isFree(code))
  if (taken) throw new Refusal(400, `${countryName(taken)} has other prices. Remove it there first.`, "/countries")
  if (values.has_rest) codes.push(...book.listing.countries.filter(isFree))
  if (!codes.length) throw new Refusal(400, "Name at least one country.", "/countries")
  return [...new Set(codes)]
}

/** @param {PriceBook} book @param {Json} values */
function readPrices(book, values) {
  const sold = book.plans.filter(plan => values[`price-${plan.id}`]?.trim())
  if (!sold.length) throw new Error("Give at least one plan a price.")
  return Object.fromEntries(sold.map(({id, interval}) =>
    [id, interval === "free" ? 0 : book.price(values[`price-${id}`], values.currency, `price-${id}`)]))
}

/** @param {Json} values */
function readTax({tax_name, tax_rate, is_included}) {
  const text = tax_rate.replace("%", "").replace(",", ".").trim()
  if (!text) return undefined
  if (!/^\d+(\.\d{1,4})?$/.test(text) || Number(text) > 50) {
    throw new Refusal(400, "Write the tax as a percentage up to 50, such as 19 or 8.875.", "/tax_rate")
  }
  return {name: tax_name, basis_points: Math.round(Number(text) * 10_000) / 100, is_included: Boolean(is_included)}
}

// @ts-check
// A price book that is being edited. Nothing reaches the cluster until it is published.
import {Refusal} from "../staff/api.js"
import {minorUnits} from "./amounts.js"
import {capitalized} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

/** What a plan has unless it says otherwise. @type {Json} */
export const TIERS = {
  basic: {max_streams: 1, max_downloads: 5, max_lines: 720},
  standard: {max_streams: 2, max_downloads: 15, max_lines: 1080},
  premium: {max_streams: 4, max_downloads: 50, max_lines: 2160},
}

const REGIONS = new Intl.DisplayNames("en", {type: "region"})

/** A state or province keeps its code, such as US-NY. @param {string} code */
export const countryName = code => code.includes("-") ? code : (REGIONS.of(code) ?? code)

/** @param {Json} market */
export function marketName({countries}) {
  const first = countries.slice(0, 3).map(countryName).join(", ")
  return countries.length > 3 ? `${first} and ${countries.length - 3} more` : first
}

/** @param {Json} version @returns {Json[]} */
const plansOf = version =>
  version.plans ?? Object.keys(TIERS).map(id => ({id, name: capitalized(id), interval: "month", tier: id}))

/** @param {string} text */
const folded = text => text.normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase()

export class PriceBook {
  /** @type {Json[]} */
  plans = []
  /** @type {Json[]} */
  markets = []
  /** @type {Json} */
  sellers = {}

  /** Starts from the version in effect, or else the first. @param {Json} listing Of GET /billing/prices. */
  constructor(listing) {
    this.listing = listing
    /** @type {Json[]} */
    this.versions = listing.versions
    this.scheduled = this.versions.filter(version => version.from > listing.today)
    const own = this.versions.slice(listing.has_example ? 1 : 0)
    const past = own.filter(version => version.from <= listing.today)
    this.current = past.at(-1) ?? own.at(0)
    if (this.current) this.load(structuredClone(past.length ? past : [this.current]).reverse())
    this.saved = JSON.stringify(this.content)
  }

  /** With built-in plans, a country stays on sale when a version leaves it out. @param {Json[]} newestFirst */
  load(newestFirst) {
    for (const version of newestFirst) {
      for (const plan of plansOf(version)) {
        if (!this.plans.some(known => known.id === plan.id)) this.plans.push({...TIERS[plan.tier], ...plan})
      }
      this.sellers = {...version.sellers, ...this.sellers}
      // A newer version of a country also replaces its regions.
      const newer = new Set(this.markets.flatMap(market => market.countries))
      for (const market of version.markets) {
        const countries = market.countries.filter((/** @type {string} */ code) => !newer.has(code.slice(0, 2)))
        if (countries.length) this.markets.push({...market, countries})
      }
      if (version.plans) return
    }
  }

  get content() { return {plans: this.plans, sellers: this.sellers, markets: this.markets} }
  get isChanged() { return JSON.stringify(this.content) !== this.saved }
  /** Whether it starts from a scheduled version, because none is in effect yet. */
  get isAhead() { return this.current?.from > this.listing.today }
  /** The first day for which a version can be scheduled or withdrawn. */
  get earliestDay() { return new Date(Date.parse(this.listing.today) + 2 * 86_400_000).toISOString().slice(0, 10) }

  /** @param {string} code */
  marketOf(code) { return this.markets.find(market => market.countries.includes(code)) }

  /** @param {string} id */
  isPublished(id) { return this.versions.some(version => plansOf(version).some(plan => plan.id === id)) }

  /** @param {Json} plan */
  hasPrice(plan) { return this.markets.some(market => Object.hasOwn(market.prices, plan.id)) }

  /** One that no plan has ever had. @param {string} name */
  newPlanID(name) {
    const stem = folded(name).match(/[a-z0-9]+/g)?.join("-").slice(0, 26) ?? "plan"
    for (let number = 1; ; number += 1) {
      const id = number === 1 ? stem : `${stem}-${number}`
      if (!this.isPublished(id) && !this.plans.some(plan => plan.id === id)) return id
    }
  }

  /** @param {Json} plan */
  removePlan(plan) {
    this.plans = this.plans.filter(other => other !== plan)
    for (const market of this.markets) delete market.prices[plan.id]
  }

  /** @param {string} text A country's English name or its code, or a region's code. @returns {string} */
  countryCode(text) {
    const region = text.toUpperCase().match(/^([A-Z]{2})-[A-Z0-9]{1,3}$/)
    if (region && this.listing.countries.includes(region[1])) return region[0]
    const code = this.listing.countries.find((/** @type {string} */ known) =>
      [known, countryName(known)].some(name => folded(name) === folded(text)))
    if (code) return code
    throw new Refusal(400, `“${text}” is not a known country. Use its English name or a code like GB.`, "/countries")
  }

  /** @param {string} currency */
  decimals(currency) { return Math.round(Math.log10(this.listing.currencies[currency].unit)) }

  /** @param {number} amount In minor units. @param {string} currency */
  amountText(amount, currency) { return (amount / 10 ** this.decimals(currency)).toFixed(this.decimals(currency)) }

  /** Empty if the plan is not sold there. @param {Json} plan @param {Json} market */
  priceText(plan, {prices, currency}) {
    return Object.hasOwn(prices, plan.id) ? this.amountText(prices[plan.id], currency) : ""
  }

  /** @param {string} text @param {string} currency @param {string} name Of the field. */
  price(text, currency, name) {
    const amount = minorUnits(text, this.decimals(currency), name)
    const least = this.listing.currencies[currency].min_price
    if (amount >= least) return amount
    throw new Refusal(400, `A paid plan costs at least ${currency} ${this.amountText(least, currency)}.`, `/${name}`)
  }

  /** The plan or market that a refusal is about. @param {string} pointer @returns {string | undefined} */
  subjectOf(pointer) {
    const [, list, index] = pointer.split("/")
    if (list === "plans") return this.plans[Number(index)]?.name
    return list === "markets" && index ? marketName(this.markets[Number(index)]) : undefined
  }
}

// Every text is written in English where it is used, and looked up by that in another language's table.
import {brand} from "./brand.js"
import {kept} from "./dom.js"
import {GERMAN} from "./german.js"

const TAGS = brand.languages.map(({tag}) => tag)
const TABLES = {de: GERMAN}
const YEAR_SECONDS = 31_536_000
const loaded = new Set()
export const LANGUAGES = Object.fromEntries(TAGS.map(tag => [tag, ownName(tag)]))
export let language = "en"

function ownName(tag) {
  const name = {en: "English", de: "Deutsch"}[tag] ?? nameOf("language", tag, tag)
  return name.charAt(0).toLocaleUpperCase(tag) + name.slice(1)
}

const USUAL_SCRIPTS = new Map(Object.entries({
  az: "latn", bs: "latn", pa: "guru", "pa-pk": "arab", sr: "cyrl", "sr-me": "latn", uz: "latn",
  zh: "hans", "zh-hk": "hant", "zh-mo": "hant", "zh-tw": "hant",
}))

function parsed(tag) {
  const parts = tag.toLowerCase().split(/[-_]/)
  const hasScript = /^[a-z]{4}$/.test(parts[1] ?? "")
  const usual = USUAL_SCRIPTS.get(parts.slice(0, 2).join("-")) ?? USUAL_SCRIPTS.get(parts[0])
  return {tag, parts, script: hasScript ? parts[1] : usual, details: parts.slice(hasScript ? 2 : 1)}
}

/** The same choice as in Web/LanguageTag.swift. */
function closest(wish) {
  const distance = other => 1000 * (other.parts.join() !== wish.parts.join()) + 100 * (other.script !== wish.script)
    + 10 * wish.details.filter(part => !other.details.includes(part)).length + other.details.length
  const candidates = TAGS.map(parsed).filter(other => other.parts[0] === wish.parts[0])
  return candidates.sort((a, b) => distance(a) - distance(b))[0]?.tag
}

const best = wishes => wishes.map(wish => wish && closest(parsed(wish))).find(Boolean) ?? "en"

const current = () => brand.languages.find(({tag}) => tag === language)

/** The first of these that there is: the one that is named, the last one that was, the browser's. */
export function speak(wanted) {
  document.documentElement.lang = language = best([wanted, kept.get("language"), ...navigator.languages])
  // compat isRightToLeft: the server's field, not a browser's
  document.documentElement.dir = current().isRightToLeft ? "rtl" : "ltr"
  if (wanted) kept.set("language", language)
  // The server's own pages and invoices need a cookie only where Accept-Language would mislead them.
  const seconds = language === best(navigator.languages) ? 0 : YEAR_SECONDS
  document.cookie = `language=${language}; path=/; max-age=${seconds}; samesite=lax`
}

/** Fetches an uploaded language's table. If that fails, this page is in English and the next one tries again. */
export async function loadTexts() {
  const {tag, texts} = current()
  if (!texts || loaded.has(tag)) return
  const response = await fetch(texts, {signal: AbortSignal.timeout(8000)}).catch(() => null)
  const table = response?.ok && await response.json().catch(() => null)
  if (!table) return
  TABLES[tag] = table
  loaded.add(tag)
}

/** `t("Edit {0}", name)`. Values are set apart, so that one which runs from right to left does not turn the sentence. */
export function t(text, ...values) {
  const isolated = value => /[\u0590-\u08ff\u202a-\u202e]/.test(value) ? `\u2068${value}\u2069` : value
  return (TABLES[language]?.[text] ?? text)
    .replace(/\{(\d|service)\}/g, (_, place) => isolated(place === "service" ? brand.name : values[place]))
}

export const number = value => value.toLocaleString(language)
export const date = milliseconds => new Date(milliseconds).toLocaleDateString(language, {dateStyle: "long"})

export function nameOf(type, code, inLanguage = language) {
  try { return new Intl.DisplayNames(inLanguage, {type}).of(code) } catch { return code }
}

/** Genres are editors' words; the usual ones are known. */
export const genre = name => new Map(Object.entries({
  Adventure: t("Adventure"), Animated: t("Animated"), Biography: t("Biography"), Comedy: t("Comedy"), Crime: t("Crime"), Documentary: t("Documentary"),
  Family: t("Family"), Historical: t("Historical"), Romance: t("Romance"), "Science Fiction": t("Science Fiction"), War: t("War"),
})).get(name) ?? name

export function length(milliseconds) {
  const minutes = Math.max(1, Math.round(milliseconds / 60_000))
  return minutes < 60 ? t("{0} min", minutes) : t("{0} h {1} min", Math.floor(minutes / 60), minutes % 60)
}

/** `1:05`, or `1:02:03`. */
export function clock(seconds) {
  const all = Math.max(0, Math.floor(seconds || 0)), two = value => String(value % 60).padStart(2, "0")
  const minutes = Math.floor(all / 60)
  return `${minutes < 60 ? minutes : `${Math.floor(minutes / 60)}:${two(minutes)}`}:${two(all)}`
}

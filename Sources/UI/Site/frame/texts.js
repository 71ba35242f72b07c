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

const current = () => brand.languages.find(({tag}) => tag === language)
const offered = (...tags) => tags.find(tag => TAGS.includes(tag)) ?? "en"
const hasCookie = () => /(^|; )language=/.test(document.cookie)

// The server has matched the browser's languages, unless the cookie has told it another.
if (!hasCookie()) kept.set("browser's language", document.documentElement.lang)
const browserLanguage = offered(kept.get("browser's language"), document.documentElement.lang)

/** The first of these that the service offers: the one that is named, the last one that was, the browser's. */
export function speak(wanted) {
  document.documentElement.lang = language = offered(wanted, kept.get("language"), browserLanguage)
  // compat isRightToLeft: the server's field, not a browser's
  document.documentElement.dir = current().isRightToLeft ? "rtl" : "ltr"
  if (wanted) kept.set("language", language)
  // The server's own pages and invoices need a cookie only where Accept-Language would mislead them.
  const seconds = language === kept.get("browser's language") ? 0 : YEAR_SECONDS
  document.cookie = `language=${language}; path=/; max-age=${seconds}; samesite=lax`
}

/** For a visitor who is not signed in. It also holds for profiles and accounts without a language. */
export function chooseLanguage(tag) {
  kept.set("visitor's language", tag)
  speak(tag)
}

export const speakAs = profile => speak(profile &&
  offered(profile.menu_language, profile.language, kept.get("visitor's language"), browserLanguage))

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
  const translated = TABLES[language]?.[text]
  const shown = (translated ?? text)
    .replace(/\{(\d|service)\}/g, (_, place) => isolated(place === "service" ? brand.name : values[place]))
  // On a right-to-left page, a number or a mark at either end of an English text would move to its other end.
  // compat isRightToLeft: the server's field, not a browser's
  const wouldTurn = !translated && current()?.isRightToLeft && /^[^a-z]|[^a-z]$/i.test(shown)
  return wouldTurn ? `\u2066${shown}\u2069` : shown
}

export const number = value => value.toLocaleString(language)
export const date = milliseconds => new Date(milliseconds).toLocaleDateString(language, {dateStyle: "long"})

/** @type {Intl.DateTimeFormatOptions} */
const RELEASE_FORMAT = {weekday: "long", day: "numeric", month: "long", hour: "numeric", minute: "2-digit"}
export const releaseTime = milliseconds => new Date(milliseconds).toLocaleString(language, RELEASE_FORMAT)

export function nameOf(type, code, inLanguage = language) {
  try { return new Intl.DisplayNames(inLanguage, {type}).of(code) } catch { return code }
}

/** A text of the operator's or the editors', which has no placeholders. */
export function ownText(text, key = text) {
  const found = TABLES[language]?.[key]
  return typeof found === "string" ? found : text
}

/** As in Branding/Translator.swift. */
export const genre = name => ownText(ownText(name), `${name} (genre)`)

export function length(milliseconds) {
  const minutes = Math.max(1, Math.round(milliseconds / 60_000))
  return minutes < 60 ? t("{0} min", minutes) : t("{0} h {1} min", Math.floor(minutes / 60), minutes % 60)
}

export const timeLeft = milliseconds => t("{0} left", length(milliseconds))

/** `1:05`, or `1:02:03`. */
export function clock(seconds) {
  const all = Math.max(0, Math.floor(seconds || 0)), two = value => String(value % 60).padStart(2, "0")
  const minutes = Math.floor(all / 60)
  return `${minutes < 60 ? minutes : `${Math.floor(minutes / 60)}:${two(minutes)}`}:${two(all)}`
}

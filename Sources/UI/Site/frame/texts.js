// Every text is written in English where it is used, and looked up by that in another language's table.
import {kept} from "./dom.js"
import {GERMAN} from "./german.js"

export const LANGUAGES = {en: "English", de: "Deutsch"}
const TABLES = {de: GERMAN}
export let language = "en"

/** The first of these that there is: the one that is named, the last one here, the browser's. */
export function speak(wanted) {
  const tags = [wanted, kept.get("language"), ...navigator.languages, "en"].map(tag => tag?.slice(0, 2))
  document.documentElement.lang = language = tags.find(tag => Object.keys(LANGUAGES).includes(tag))
  kept.set("language", language)
}

/** `t("Edit {0}", name)`. Values are set apart, so that one which runs from right to left does not turn the sentence. */
export function t(text, ...values) {
  const isolated = value => /[\u0590-\u08ff\u202a-\u202e]/.test(value) ? `\u2068${value}\u2069` : value
  return (TABLES[language]?.[text] ?? text).replace(/\{(\d)\}/g, (_, place) => isolated(values[place]))
}

export const number = value => value.toLocaleString(language)
export const date = milliseconds => new Date(milliseconds).toLocaleDateString(language, {dateStyle: "long"})

export function nameOf(type, code) {
  try { return new Intl.DisplayNames(language, {type}).of(code) } catch { return code }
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

// @ts-check
// Decides by MDN's data whether the oldest supported browsers have a feature.

/** @typedef {any} Feature A node of MDN's data; undefined if it has none. */
/** @typedef {any} Syntax A node of a syntax tree. */
/** @typedef {(node: Syntax, name: string, problem: string) => void} Report Does nothing if `problem` is empty. */

const OLDEST = [
  {id: "chrome", name: "Chromium", version: 87},
  {id: "safari", name: "Safari", version: 15.4},
  {id: "firefox", name: "Firefox", version: 115},
]
export const UNKNOWN = "is not in the compatibility data, so it counts as too new"

/** @param {any} statement @param {number} version @param {string[]} prefixes */
function covers(statement, version, prefixes) {
  if (!statement || statement.flags || statement.alternative_name) return false
  const added = statement.version_added === true ? 0 : parseFloat(String(statement.version_added).replace("≤", ""))
  const isRemoved = statement.version_removed === true || parseFloat(statement.version_removed) <= version
  return added <= version && !isRemoved && (!statement.prefix || prefixes.includes(statement.prefix))
}

/**
 * Why a feature may not be used; empty if it may.
 * @param {Feature} feature
 * @param {string[]} prefixes the vendor prefixes with which it is written too
 * @returns {string}
 */
export function problemWith(feature, prefixes = []) {
  if (!feature) return UNKNOWN
  // Some CSS properties are listed once for each kind of layout.
  if (!feature.__compat) return problemWithAll(Object.values(feature))
  const lacking = OLDEST.filter(({id, version}) =>
    ![feature.__compat.support[id]].flat().some(statement => covers(statement, version, prefixes)))
  return lacking.length ? `is missing from ${lacking.map(({name, version}) => `${name} ${version}`).join(" and ")}` : ""
}

/** For a name that may mean any of several features: one that is supported is enough. @param {Feature[]} features */
export function problemWithAll(features) {
  const problems = features.filter(Boolean).map(feature => problemWith(feature))
  return problems.includes("") ? "" : problems[0] ?? UNKNOWN
}

/** The features below `roots`, at any depth, by name. @param {Feature[]} roots @returns {Map<string, Feature[]>} */
export function byName(roots, found = new Map()) {
  for (const [key, feature] of roots.flatMap(root => Object.entries(root ?? {}))) {
    if (key === "__compat") continue
    const name = key.replace(/_static$/, "").replace(/^(.*)_event$/, "on$1")
    found.set(name, [...found.get(name) ?? [], feature])
    byName([feature], found)
  }
  return found
}

// @ts-check
// Asks for a title with one season of its episodes.
import {askFor, path} from "../frame/api.js"

/**
 * @param {string} id An episode's ID opens its season.
 * @param {{season?: number | "current", fields?: string}} [wish] A season that is gone gives way to the current one.
 * @returns {Promise<import("./episodes.js").Series>}
 */
export async function titleDetails(id, {season = "current", fields} = {}) {
  const route = path`/titles/${id}`
  try {
    return await askFor("GET", route, {season, fields})
  } catch (problem) {
    const {kind, status} = /** @type {{kind?: string, status?: number}} */ (problem)
    if (kind === "no-season") return titleDetails(id, {fields})
    // During an upgrade, a node of 0.5 refuses the parameter.
    if (status === 400) return oneSeason(await askFor("GET", route), id, season)
    throw problem
  }
}

/** @param {import("./episodes.js").Series} series @param {string} id @param {number | "current"} wanted */
function oneSeason(series, id, wanted) {
  const all = series.episodes ?? []
  const numbers = [...new Set(all.map(one => one.season_number))]
  const seasons = [...numbers.filter(Boolean), ...numbers.filter(season => !season)]
  const current = all.find(one => one.episode_id === id) ?? all.find(one => one.episode_id === series.play_episode_id)
  const season_number = seasons.find(season => season === wanted) ?? current?.season_number ?? seasons[0]
  return {...series, seasons, season_number, episodes: all.filter(one => one.season_number === season_number)}
}

// @ts-check
// Sorts dropped files into films and series. The node reads their names as it would in a library import.
import {ask} from "../staff/api.js"

/** @typedef {import("../staff/api.js").Json} Json */

const NOT_VIDEO = /\.(srt|vtt|ass|ssa|ttml|dfxp|itt|scc|stl|sub|sup|nfo|txt|xml|jpe?g|png|webp)$/i

/**
 * Each video gets its `file` and its `sidecars`.
 * @param {File[]} files @param {string | undefined} series The name of the series that they are all for.
 * @returns {Promise<{films: Json[], shows: Json[][], problems: string[]}>}
 */
export async function readDrop(files, series) {
  /** @type {Record<string, Json[]>} */
  const read = await ask("POST", "/api/v1/file-names", {names: files.map(file => file.name), series})
  const unused = new Set(files)
  /** @param {string} name */
  function use(name) {
    const file = files.find(one => one.name === name)
    if (file) unused.delete(file)
    return file
  }
  for (const video of read.videos) {
    video.file = use(video.name)
    video.sidecars = video.subtitles.map((/** @type {Json} */ {name, track}) => ({file: use(name), track}))
    if (video.thumbnail) video.sidecars.push({file: use(video.thumbnail)})
  }
  const episodes = read.videos.filter(video => video.season_number !== undefined)
  const films = read.videos.filter(video => !episodes.includes(video))
  // A library leaves out trailers and other versions, but an editor means to upload them.
  for (const file of episodes.length || series ? [] : [...unused].filter(one => !NOT_VIDEO.test(one.name))) {
    films.push({file, sidecars: []})
    unused.delete(file)
  }
  /** @param {string} name */
  const why = name => [...read.problems, ...read.notes].find(message => message.name === name)?.why
    .replace(/^skipped: /, "")
  const problems = [
    ...[...unused].map(({name}) => `${name} is left out: ${why(name) ?? "it belongs to none of these videos"}.`),
    ...episodes.filter(({name}) => why(name)).map(({name}) => `${name}: ${why(name)}.`),
    ...(episodes.length ? films : []).map(({name}) => `${name} has no episode number, so it has a film’s form below.`),
  ]
  const ids = [...new Set(episodes.map(video => video.video_id))]
  films.sort((a, b) => files.indexOf(a.file) - files.indexOf(b.file))
  return {films, shows: ids.map(id => episodes.filter(video => video.video_id === id)), problems}
}

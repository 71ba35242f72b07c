// @ts-check
// The feeds of all nodes' figures.
import {Feed} from "../staff/live.js"

/** @typedef {import("../staff/api.js").Json} Json */

/** All nodes' figures. Each poll fetches only the samples that may have changed. @param {number} seconds */
export function figuresFeed(seconds, options = "") {
  /** @param {Json | undefined} last */
  const since = last => last?.samples.at(-2)?.start_ms ?? 0
  return new Feed(last => `/figures?since_ms=${since(last)}${options}`, seconds, (next, last) => {
    /** @type {Json[]} */
    const earlier = last?.samples ?? []
    const kept = earlier.filter(sample => sample.start_ms < since(last)).slice(-3600 / next.sample_seconds)
    return {...next, samples: [...kept, ...next.samples]}
  })
}

/** The same without samples. @param {number} seconds */
export const nodesFeed = seconds => new Feed(`/figures?since_ms=${Number.MAX_SAFE_INTEGER}`, seconds)

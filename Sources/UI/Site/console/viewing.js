// @ts-check
// What viewers experience, and the edge caches that serve them.
import {edgeList} from "./edges.js"
import {quality} from "./quality.js"
import {Feed} from "../staff/live.js"
import {panel} from "../staff/parts.js"

/** @param {import("../staff/parts.js").Context} context @returns {import("../staff/parts.js").Screen} */
export function viewing(context) {
  const playback = quality(context)
  const edges = new Feed("/edges", 5)
  const drawEdges = edgeList(context.redraw, () => edges.refresh())
  return {
    feeds: [...playback.feeds, edges],
    draw: () => [playback.draw(), panel("Edge caches", edges, list => drawEdges(list.edges))],
  }
}

// @ts-check
// Lays out cues by their WebVTT settings.
import {h} from "../frame/dom.js"

/** @typedef {Record<string, string[] | undefined>} Settings */
const MARGIN_PERCENT = 6
const RIGHT_TO_LEFT = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc]/g

/** Chromium drops settings such as `line:50%,center`, so each cue gets them as its ID. @param {string} file */
export const withSettingsAsIDs = file => file.replace(/\n\n(?:.+\n)?(\S+ --> \S+ (.+))/g, "\n\n$2\n$1")

/** The track's language decides for mixed text. @param {string} text @param {string} language */
function isRightToLeft(text, language) {
  const rest = text.replace(RIGHT_TO_LEFT, "")
  return rest !== text && (/^(ar|ckb|dv|fa|he|ps|sd|ug|ur|yi|und)\b|-arab/.test(language) || !/\p{L}/u.test(rest))
}

/** @param {VTTCue} cue @param {Settings} settings @param {string} language */
function paragraph(cue, {vertical, position = [], size = [], align: [align] = ["center"]}, language) {
  const text = h("span", cue.getCueAsHTML())
  const isReversed = isRightToLeft(text.textContent, language)
  const side = (position[1] ?? align).replace("line-", "")
  // How much of the cue's box is before its position.
  const share = {left: 0, right: 1, start: Number(isReversed), end: Number(!isReversed)}[side] ?? 0.5
  const margin = position.length ? 0 : MARGIN_PERCENT
  const at = Math.min(parseFloat(position[0] ?? margin + share * (100 - 2 * margin)), 100)
  const room = Math.min(share ? (at - margin) / share : 100, share < 1 ? (100 - margin - at) / (1 - share) : 100)
  const length = Math.min(parseFloat(size[0]) || 100, room)
  const before = at - share * length
  const after = 100 - before - length
  const margins = vertical ? `${before}% 0 ${after}%` : `0 ${after}% 0 ${before}%`
  return h("p", {dir: isReversed ? "rtl" : "ltr", "--margins": margins, "--align": align}, text)
}

/** Holds the cues of one line. @param {string} line @param {string} [anchor] @param {string} [vertical] */
function layer(line, anchor, vertical) {
  if (line === "-1" && !vertical) return h(".dialogue", h("div"))
  const number = parseFloat(line)
  const isPercent = line.endsWith("%")
  const fromEnd = isPercent ? anchor === "end" : number < 0
  const percent = fromEnd ? 100 - number : number
  const lines = fromEnd ? -1 - number : number
  return h(".placed", {
    "data-anchor": fromEnd ? "end" : isPercent && anchor,
    "--mode": vertical ? `vertical-${vertical}` : "horizontal-tb",
    "--offset": isPercent ? `${percent}%` : `calc(${MARGIN_PERCENT}% + ${lines} * 1.35em)`,
    "--line": number,
  }, h("div"))
}

/** Cues on one line are stacked, unless each has a point of its own. @param {VTTCue[]} cues @param {string} language */
export function layOut(cues, language) {
  const layers = new Map()
  for (const cue of cues) {
    /** @type {Settings} */
    const settings = {}
    for (const [, name, value] of cue.id.matchAll(/([a-z]+):(\S+)/g)) settings[name] = value.split(",")
    const [line, anchor] = settings.line && /^-?\d/.test(settings.line[0]) ? settings.line : ["-1"]
    const key = [line, anchor, settings.vertical, line.endsWith("%") && settings.position].join()
    if (!layers.has(key)) layers.set(key, layer(line, anchor, settings.vertical?.[0]))
    layers.get(key).firstChild.append(paragraph(cue, settings, language))
  }
  return [...layers.values()]
}

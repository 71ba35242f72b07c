// @ts-check
// The fields of an upload that say how it is encoded.
import {h} from "../frame/dom.js"
import {field, select} from "../frame/forms.js"
import {checkbox} from "./parts.js"

/** @typedef {import("../staff/api.js").Json} Json */

const PRESETS = [
  ["", "The node’s default"], ["veryfast", "Very fast"], ["faster", "Faster"], ["medium", "Medium"], ["slow", "Slow"],
]

/** @param {Json} earlier A recipe to begin with. @param {string} encryptLabel */
export const recipeFields = (earlier, encryptLabel) => [
  select("Encoder effort", "preset", PRESETS, earlier.preset ?? ""),
  field("Audio map, if the channels have no labels", "audio_map",
    {value: earlier.audio_map ?? "", placeholder: "en=1-6 de=7,8", required: false}),
  field("Stream of bitmap subtitles to burn in", "burn_subtitles",
    {value: earlier.burn_subtitles ?? "", type: "number", min: 0, placeholder: "None", required: false}),
  h(".stack", checkbox("Make a fast rendition first", "quick_first", earlier.quick_first),
    checkbox(encryptLabel, "protection", !!earlier.protection)),
]

/** @param {Json} values Of `recipeFields`. */
export const recipe = values => ({
  preset: values.preset || undefined, quick_first: values.quick_first ? true : undefined,
  // Safari cannot decrypt cenc.
  protection: values.protection ? "cbcs" : undefined, audio_map: values.audio_map?.trim() || undefined,
  burn_subtitles: values.burn_subtitles ? Number(values.burn_subtitles) : undefined,
})

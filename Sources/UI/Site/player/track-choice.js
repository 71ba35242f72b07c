// @ts-check
// Finds the manifest's selected tracks among the player's. The server selects them (`TrackSelection`). Without its
// selection, as after a change while offline, only the preferred language itself is looked for.

/** @typedef {{language: string, role: string, channels: number, isDefault: boolean}} Track */
/** @typedef {{preferences?: Record<string, any>, selected_tracks?: Record<string, any>}} Manifest */

/** @type {Record<string, string>} By DASH role. */
const KINDS = {alternate: "main", subtitle: "full", caption: "sdh", "forced-subtitle": "forced"}
/** @type {number | undefined} */
let outputChannels

/** As the API names it. @param {Track} track */
export const kindOf = ({role}) => KINDS[role] ?? role

/** The stereo and surround tracks of one programme. @param {Track} track @param {Track[]} sounds */
export const mixesOf = (track, sounds) =>
  sounds.filter(one => one.language === track.language && one.role === track.role)

function hasSurroundOutput() {
  if (outputChannels === undefined && globalThis.AudioContext) {
    const context = new AudioContext()
    outputChannels = context.destination.maxChannelCount
    context.close()
  }
  return (outputChannels ?? 2) >= 6
}

/** @param {Manifest} manifest @param {Track[]} sounds */
export function firstSound({preferences = {}, selected_tracks}, sounds) {
  const wanted = selected_tracks?.audio ?? {language: preferences.audio_language, kind: preferences.audio_kind}
  const ofKind = (/** @type {string} */ kind) =>
    sounds.find(one => one.language === wanted.language && kindOf(one) === kind)
  const stereo = ofKind(wanted.kind) ?? ofKind("main") ?? sounds.find(one => one.isDefault) ?? sounds[0]
  const surround = mixesOf(stereo, sounds).find(one => one.channels > 2)
  return surround && (preferences.surround ?? hasSurroundOutput()) ? surround : stereo
}

/** Null for none; `Subtitles` shows forced ones by itself. @param {Manifest} manifest @param {Track[]} tracks */
export function firstSubtitles({preferences = {}, selected_tracks}, tracks) {
  const {language, kind = "full"} = selected_tracks?.subtitles
    ?? {language: preferences.subtitle_language, kind: preferences.subtitle_kind}
  if (kind === "forced") return null
  const readable = tracks.filter(one => one.language === language && kindOf(one) !== "forced")
  return readable.find(one => kindOf(one) === kind) ?? readable[0] ?? null
}

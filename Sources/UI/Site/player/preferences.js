// @ts-check
// A profile's playback preferences. The server stores them, and this device keeps a copy for downloads and outages.
import {kept} from "../frame/dom.js"
import {profileID, session} from "../frame/session.js"
import {enqueue, flush, isQueued} from "../offline/outbox.js"

/** @typedef {Record<string, any>} Preferences The API's fields, and `surround`, which stays on this device. */
/** @typedef {{preferences: Preferences, selected_tracks?: object}} Manifest */

/** Fields that are saved together. */
const GROUPS = [
  ["audio_language", "audio_kind"], ["subtitle_language", "subtitle_kind"],
  ["subtitle_size"], ["subtitle_style"], ["autoplay"],
]

/** @type {Manifest} */
let playing = {preferences: {}}
let sending = Promise.resolve()

export const preferences = () => playing.preferences

/** @param {string} profile @returns {Preferences} */
const copyOf = profile => kept.get("preferences")?.[profile] ?? {}
/** @param {string} profile @param {Preferences} values */
const keep = (profile, values) =>
  kept.set("preferences", {...kept.get("preferences"), [profile]: {...copyOf(profile), ...values}})
/** @param {string} profile @param {string[]} group */
const requestName = (profile, group) => `${group[0]} ${profile}`
/** @param {Preferences} values @param {string[]} group */
const pick = (values, group) => Object.fromEntries(group.map(name => [name, values[name]]))
/** @param {Preferences} values @param {string[]} group */
const hasAny = (values, group) => group.some(name => values[name] !== undefined)

/** @param {string} profile_id @param {Preferences} values @param {string[]} group */
function send(profile_id, values, group) {
  if (!hasAny(values, group)) return
  const body = {profile_id, ...pick(values, group)}
  enqueue(requestName(profile_id, group), {method: "PUT", path: "/preferences", body})
  if (session.token) sending = sending.then(flush)
}

/** Earlier releases kept one set for the whole browser. The first profile to play inherits it. */
function takeBrowserSettings() {
  const names = ["sound", "subtitles", "subtitle style"]
  const [sound, subtitles, style] = names.map(kept.get)
  names.forEach(kept.remove)
  return {
    ...sound && {audio_language: sound.language, audio_kind: sound.role?.replace("alternate", "main")},
    ...subtitles && {subtitle_language: subtitles},
    // These two defaults were stored without a choice.
    ...style && style.size !== "medium" && {subtitle_size: style.size},
    ...style && style.look !== "shadow" && {subtitle_style: style.look},
  }
}

/**
 * Takes the server's preferences, except where a change is still unsent, and sends those that the server lacks.
 * @param {string} profile
 * @param {Preferences} [stored] Absent if the server has not just said.
 */
function sync(profile, stored) {
  const values = {...takeBrowserSettings(), ...copyOf(profile)}
  for (const group of GROUPS) {
    if (!stored || isQueued(requestName(profile, group))) continue
    if (hasAny(stored, group)) Object.assign(values, pick(stored, group))
    else send(profile, values, group)
  }
  keep(profile, values)
  return values
}

/** Drops a track that was selected by other preferences. @param {Manifest} manifest @param {Preferences} values */
function apply(manifest, values) {
  for (const [index, type] of ["audio", "subtitles"].entries()) {
    const isOutdated = GROUPS[index].some(name => values[name] !== manifest.preferences?.[name])
    if (isOutdated) manifest.selected_tracks = {...manifest.selected_tracks, [type]: undefined}
  }
  manifest.preferences = values
}

/** Merges a fresh manifest's preferences and this device's. @param {Manifest} manifest @param {string} profile */
export const refreshPreferences = (manifest, profile) => apply(manifest, sync(profile, manifest.preferences))

/** Keeps a manifest's `preferences` current while it plays. @param {Manifest} manifest @param {boolean} isStored */
export function followPreferences(manifest, isStored) {
  playing = manifest
  apply(manifest, sync(profileID(), isStored ? undefined : manifest.preferences))
}

/** @param {Preferences} changes */
export function prefer(changes) {
  apply(playing, {...preferences(), ...changes})
  keep(profileID(), changes)
  for (const group of GROUPS) send(profileID(), changes, group)
}

// What a viewer may choose while a film plays, and the figures for who wants them.
import {apiNode} from "../frame/api.js"
import {every, fill, h, icon} from "../frame/dom.js"
import {choices, dialog} from "../frame/forms.js"
import {orSay} from "../frame/problems.js"
import {nameOf, number, t} from "../frame/texts.js"
import {estimate} from "./abr.js"
import {prefer, preferences} from "./preferences.js"
import {kindOf, mixesOf} from "./track-choice.js"

const SPEEDS = [0.5, 0.75, 1, 1.25, 1.5, 2]

function trackName({name, language, label, role, channels}) {
  if (name) return name
  const kind = {commentary: t("commentary"), description: t("audio description"), caption: t("for the hard of hearing")}[role]
  const notes = [label, !label && kind, channels > 2 && "5.1"].filter(Boolean).join(", ")
  return (language === "und" ? t("Original") : nameOf("language", language)) + (notes && ` (${notes})`)
}

export function languageMenu(engine, subtitles) {
  const named = tracks => tracks.map(track => [track, trackName(track)])
  const offered = engine.tracks.subtitles.filter(one => one.role !== "forced-subtitle")
  dialog("menus", t("Audio and subtitles"), h(".columns",
    engine.sound && choices(t("Audio"), named(engine.tracks.sounds), engine.sound, orSay(async track => {
      prefer({audio_language: track.language, audio_kind: kindOf(track)})
      if (mixesOf(track, engine.tracks.sounds).some(one => one.channels > 2)) prefer({surround: track.channels > 2})
      await engine.hear(track)
      await subtitles.followAudio()
    })),
    choices(t("Subtitles"), [[null, t("Off")], ...named(offered)], subtitles.chosen, orSay(async track => {
      prefer({subtitle_language: track?.language ?? "none", subtitle_kind: track ? kindOf(track) : "full"})
      await subtitles.show(track)
    })),
    offered.length === 0 ? h("p.hint", t("This title has no subtitles.")) : [
      choices(t("Size"), [["small", t("Small")], ["medium", t("Medium")], ["large", t("Large")]], subtitles.style.size, size => subtitles.restyle({size})),
      choices(t("Style"), [["shadow", t("Shadow")], ["box", t("Box")], ["yellow", t("Yellow")]], subtitles.style.look, look => subtitles.restyle({look})),
    ]))
}

export function settingsMenu(engine, stats) {
  const {video, tracks} = engine
  const lines = ({width, height}) => Math.round(Math.max(Math.min(width, height), Math.max(width, height) * 9 / 16) / 2) * 2
  const isTwin = rung => tracks.rungs.some(other => other !== rung && lines(other) === lines(rung))
  const rate = rung => isTwin(rung) ? ` · ${(rung.kbps / 1000).toLocaleString(document.documentElement.lang, {maximumSignificantDigits: 2})} Mbit/s` : ""
  const rungs = tracks.rungs.map((rung, place) => [place, `${lines(rung)}p${rate(rung)}`]).reverse()
  dialog("menus", t("Settings"), h(".columns",
    choices(t("Speed"), SPEEDS.map(speed => [speed, speed === 1 ? t("Normal") : `${number(speed)}×`]), video.playbackRate, speed => video.playbackRate = speed),
    !engine.isNative && !engine.link.storedTracks && choices(t("Quality"), [[null, t("Automatic")], ...rungs], engine.fixed, rung => engine.fix(rung)),
    choices(t("Autoplay next episode"), [[true, t("On")], [false, t("Off")]], preferences().autoplay ?? true,
      autoplay => prefer({autoplay})),
    choices(t("Stats for nerds"), [[false, t("Hide")], [true, t("Show")]], !stats.hidden, isShown => stats.hidden = !isShown)))
}

/** The buttons that a phone has no room for. */
export function moreMenu(buttons) {
  const sheet = dialog("menus.more", t("More"), buttons.filter(button => !button.hidden).map(button => h("button", {onclick() {
    sheet.close()
    button.click()
  }}, icon(button.dataset.icon), button.title)))
}

export function statistics(engine) {
  const {video, link, signal} = engine, made = h("dl.stats", {hidden: true})
  every(500, signal, () => {
    if (made.hidden) return
    const {shown, samples} = engine, frames = video.getVideoPlaybackQuality(), kbps = value => value ? `${number(Math.round(value))} kbit/s` : "–"
    fill(made, [
      [t("Picture"), `${video.videoWidth}×${video.videoHeight}`], [t("Codec"), shown?.type?.split('"')[1] ?? "–"],
      [t("Bitrate"), kbps(shown?.kbps)], [t("Connection"), kbps(samples.length && estimate(samples))],
      [t("Buffer"), `${number(Math.round(engine.secondsAhead))} s`], [t("Dropped frames"), `${frames.droppedVideoFrames} / ${frames.totalVideoFrames}`],
      [t("Media from"), link.storedTracks ? t("This device") : new URL(link.origins[0]).host], [t("API at"), new URL(apiNode()).host],
    ].map(([name, value]) => [h("dt", name), h("dd", value)]))
  })
  return made
}

// @ts-check
// With HLS, Shaka Player 5.2 holds subtitles back until it appends a video segment after the first choice of a text
// track. Once the title is buffered to its end, that never happens. This starts it with a text track, and turns that
// off before playback. Call it once, before `player.load`.

/** @param {any} player */
export function allowLateSubtitles(player) {
  player.addEventListener("streaming", () => {
    const [track] = player.getTextTracks()
    if (!track || player.getManifestType() !== "HLS" || player.getConfiguration().preferredText.length) return
    player.configure({preferredText: [{language: track.language, role: "", format: "", forced: track.forced}]})
    const turnOff = () => {
      player.removeEventListener("loaded", turnOff)
      player.configure({preferredText: []})
      player.selectTextTrack(null)
    }
    player.addEventListener("loaded", turnOff)
  })
}

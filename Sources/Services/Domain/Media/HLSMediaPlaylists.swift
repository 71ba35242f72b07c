// The media playlists of HLS (RFC 8216bis): one for each track, listing byte ranges of the track's one file.
// Version 7: fragmented MP4 with EXT-X-MAP.

extension PublishedTitle {
  /// The longest segment of any track, rounded to the nearest second. Video and audio playlists must all have the same
  /// target duration (RFC 8216, 6.2.4).
  var targetSeconds: Int64 {
    (videos.map(\.track) + audios.map(\.track)).reduce(1) { target, track in
      let longest = track.playlistEntries().map(\.durationTicks).max() ?? 0
      return max(target, (longest * 2 + track.timescale) / (track.timescale * 2))
    }
  }

  /// - Parameter isOfKeyFrames: it lists only the first frame of each segment.
  public func mediaPlaylist(of video: PublishedVideo, isOfKeyFrames: Bool = false) -> String {
    mediaPlaylist(of: video.track, name: video.name, tier: video.keyTier, isOfKeyFrames: isOfKeyFrames)
  }

  public func mediaPlaylist(of audio: PublishedAudio) -> String {
    mediaPlaylist(of: audio.track, name: audio.name, tier: .audio, isOfKeyFrames: false)
  }

  /// One segment as long as the title. Delivery adds its `TimestampMap`.
  public func mediaPlaylist(of text: PublishedSubtitles) -> String {
    [
      "#EXTM3U", "#EXT-X-VERSION:7", "#EXT-X-TARGETDURATION:\(durationMicroseconds / 1_000_000 + 1)",
      "#EXT-X-MEDIA-SEQUENCE:0", "#EXT-X-PLAYLIST-TYPE:VOD",
      "#EXTINF:\(decimalSeconds(microseconds: durationMicroseconds)),", text.name, "#EXT-X-ENDLIST", "",
    ].joined(separator: "\n")
  }

  private func mediaPlaylist(of track: PackedTrack, name: String, tier: KeyTier, isOfKeyFrames: Bool) -> String {
    var lines = [
      "#EXTM3U", "#EXT-X-VERSION:7", "#EXT-X-TARGETDURATION:\(targetSeconds)", "#EXT-X-MEDIA-SEQUENCE:0",
      "#EXT-X-PLAYLIST-TYPE:VOD", isOfKeyFrames ? "#EXT-X-I-FRAMES-ONLY" : "#EXT-X-INDEPENDENT-SEGMENTS",
    ]
    lines += keySignals[tier]?.hlsTags ?? []
    lines.append(
      #"#EXT-X-MAP:URI="\#(name)",BYTERANGE="\#(track.initialisation.count)@\#(track.initialisation.offset)""#)
    for entry in track.playlistEntries(isOfKeyFrames: isOfKeyFrames) {
      let microseconds = scaled(entry.durationTicks, by: 1_000_000, over: track.timescale)
      lines += [
        "#EXTINF:\(decimalSeconds(microseconds: microseconds)),",
        "#EXT-X-BYTERANGE:\(entry.range.count)@\(entry.range.offset)", name,
      ]
    }
    return lines.joined(separator: "\n") + "\n#EXT-X-ENDLIST\n"
  }
}

extension PackedTrack {
  fileprivate func playlistEntries(isOfKeyFrames: Bool = false) -> [PlaylistEntry] {
    var entries = segments.map {
      let count = isOfKeyFrames ? $0.keyFrameBytes : $0.fragment.count
      return PlaylistEntry(range: FileRange(offset: $0.fragment.offset, count: count), durationTicks: $0.durationTicks)
    }
    // Shaka Player moves each segment so that its decoding time is the playlist's: what the edit list skips of the
    // audio must count here, or the audio comes that much early.
    if case .audio = header.kind, !entries.isEmpty { entries[0].durationTicks += header.skippedTicks }
    return entries
  }

  func hlsBitrate(targetSeconds: Int64, isOfKeyFrames: Bool = false) -> PlaylistBitrate {
    let entries = playlistEntries(isOfKeyFrames: isOfKeyFrames)
    return PlaylistBitrate(entries, timescale: timescale, targetSeconds: targetSeconds)
  }
}

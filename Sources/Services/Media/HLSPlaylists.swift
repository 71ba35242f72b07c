// HLS (RFC 8216bis): a multivariant playlist, and a media playlist a track that names byte ranges of the
// track's one file. Version 7: fragmented MP4 with EXT-X-MAP.

extension PublishedTitle {
  private static let subtitlesGroup = "subtitles"

  /// The multivariant playlist.
  /// - Parameters:
  ///   - videoPlaylists, audioPlaylists, subtitlePlaylists: the media playlists' names, in the tracks' order.
  ///   - keyFramePlaylists: those of `keyFrameVideos`.
  public func multivariantPlaylist(
    videoPlaylists: [String], audioPlaylists: [String], subtitlePlaylists: [String] = [],
    keyFramePlaylists: [String] = []
  ) -> String {
    precondition(videoPlaylists.count == videos.count && audioPlaylists.count == audios.count, "a playlist a track")
    var lines = ["#EXTM3U", "#EXT-X-VERSION:7", "#EXT-X-INDEPENDENT-SEGMENTS", ""]
    // A player drops a variant of which it lacks any codec: so Dolby's tracks have variants of their own.
    var groups = [("audio", audios.indices.filter { !audios[$0].plan.isCopied })]
    let copied = audios.indices.filter { audios[$0].plan.isCopied }
    if !copied.isEmpty { groups.append(("dolby", copied)) }
    for (group, members) in groups {
      lines += members.map { rendition(ofSound: $0, in: group, playlist: audioPlaylists[$0]) }
    }
    lines += zip(subtitles, subtitlePlaylists).map { Self.rendition($0.track, playlist: $1) }
    for (group, members) in groups {
      for (video, playlist) in zip(videos, videoPlaylists) {
        var line = variant(video, sounds: members.map { audios[$0].track })
        if !members.isEmpty { line += ",AUDIO=\"\(group)\"" }
        if !subtitlePlaylists.isEmpty { line += ",SUBTITLES=\"\(Self.subtitlesGroup)\"" }
        lines += [line + ",CLOSED-CAPTIONS=NONE", playlist]
        if video.twinOf != nil { lines.append("# \(ManifestCut.twinMark)") }
      }
    }
    for (video, playlist) in zip(keyFrameVideos, keyFramePlaylists) {
      let rates = video.track.segments.map {
        PackedTrack.bitrate($0.keyFrameBytes, $0.durationTicks, video.track.timescale)
      }
      lines.append(
        "#EXT-X-I-FRAME-STREAM-INF:BANDWIDTH=\(rates.max() ?? 0),CODECS=\"\(video.track.header.codec)\","
          + "RESOLUTION=\(video.rung.size)\(range(of: video)),URI=\"\(playlist)\"")
    }
    return lines.joined(separator: "\n") + "\n"
  }

  private func variant(_ video: PublishedVideo, sounds: [PackedTrack]) -> String {
    let peak = video.track.peakBitrate + (sounds.map(\.peakBitrate).max() ?? 0)
    let average = video.track.averageBitrate + (sounds.map(\.averageBitrate).max() ?? 0)
    let codecs = ([video.track.header.codec] + Set(sounds.map(\.header.codec)).sorted()).joined(separator: ",")
    let milliRate = scaled(rate.numerator, by: 1000, over: rate.denominator)
    return "#EXT-X-STREAM-INF:BANDWIDTH=\(peak),AVERAGE-BANDWIDTH=\(average),CODECS=\"\(codecs)\","
      + "RESOLUTION=\(video.rung.size),FRAME-RATE=\(decimal(milliRate, unit: 1000))" + range(of: video)
  }

  private func range(of video: PublishedVideo) -> String {
    video.coding.hdr.map { ",VIDEO-RANGE=\($0 == .hlg ? "HLG" : "PQ")" } ?? ""
  }

  private func rendition(ofSound index: Int, in group: String, playlist: String) -> String {
    let plan = audios[index].plan
    let namesakes = audios[..<index].count { $0.plan.name == plan.name }
    let name = plan.name + (namesakes > 0 ? " #\(namesakes + 1)" : "")
    let isChosen = plan.isDefault || plan.source.kind != .commentary
    let traits = plan.source.kind == .description ? #"CHARACTERISTICS="public.accessibility.describes-video","# : ""
    return #"#EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID="\#(group)",NAME="\#(name)",LANGUAGE="\#(plan.source.language)","#
      + "DEFAULT=\(plan.isDefault ? "YES" : "NO"),AUTOSELECT=\(isChosen ? "YES" : "NO"),\(traits)"
      + #"CHANNELS="\#(plan.format == .atmos ? "16/JOC" : "\(plan.channels)")",URI="\#(playlist)""#
  }

  private static func rendition(_ track: SubtitleTrack, playlist: String) -> String {
    let traits = "public.accessibility.transcribes-spoken-dialog,public.accessibility.describes-music-and-sound"
    return #"#EXT-X-MEDIA:TYPE=SUBTITLES,GROUP-ID="\#(subtitlesGroup)",NAME="\#(track.name)","#
      + #"LANGUAGE="\#(track.language)",DEFAULT=NO,AUTOSELECT=YES,FORCED=\#(track.kind == .forced ? "YES" : "NO"),"#
      + (track.kind == .sdh ? #"CHARACTERISTICS="\#(traits)","# : "") + #"URI="\#(playlist)""#
  }

  /// One segment as long as the title. The picture starts at 0, so cues need no X-TIMESTAMP-MAP.
  public func mediaPlaylist(of text: PublishedSubtitles) -> String {
    [
      "#EXTM3U", "#EXT-X-VERSION:7", "#EXT-X-TARGETDURATION:\(durationMicroseconds / 1_000_000 + 1)",
      "#EXT-X-MEDIA-SEQUENCE:0", "#EXT-X-PLAYLIST-TYPE:VOD",
      "#EXTINF:\(decimalSeconds(microseconds: durationMicroseconds)),", text.name, "#EXT-X-ENDLIST", "",
    ].joined(separator: "\n")
  }
}

extension AudioPlan {
  /// In a player's menu.
  fileprivate var name: String {
    let name = source.label ?? source.language + (source.kind == .main ? "" : " \(source.kind.rawValue)")
    return format == .stereo ? name : "\(name) (\(format.rawValue))"
  }
}

extension PackedTrack {
  /// The track's media playlist.
  /// - Parameters:
  ///   - name: its file, relative to the playlist.
  ///   - isOfKeyFrames: it names the first frame of each segment alone.
  public func mediaPlaylist(name: String, encryption: Encryption? = nil, isOfKeyFrames: Bool = false) -> String {
    // Shaka Player moves each segment so that its decoding time is the playlist's: what the edit list skips of the
    // sound must count here, or the sound comes that much early.
    var segments = segments
    if case .audio = header.kind, !segments.isEmpty { segments[0].durationTicks += header.skippedTicks }
    let longest = segments.map(\.durationTicks).max() ?? 0
    // Every duration, rounded to the nearest whole second, must be at most the target.
    let target = max(1, (longest * 2 + timescale) / (timescale * 2))
    var lines = [
      "#EXTM3U", "#EXT-X-VERSION:7", "#EXT-X-TARGETDURATION:\(target)", "#EXT-X-MEDIA-SEQUENCE:0",
      "#EXT-X-PLAYLIST-TYPE:VOD", isOfKeyFrames ? "#EXT-X-I-FRAMES-ONLY" : "#EXT-X-INDEPENDENT-SEGMENTS",
      #"#EXT-X-MAP:URI="\#(name)",BYTERANGE="\#(initialisation.count)@\#(initialisation.offset)""#,
    ]
    lines.insert(contentsOf: encryption?.hlsTags ?? [], at: lines.count - 1)
    for segment in segments {
      let microseconds = scaled(segment.durationTicks, by: 1_000_000, over: timescale)
      lines += [
        "#EXTINF:\(decimalSeconds(microseconds: microseconds)),",
        "#EXT-X-BYTERANGE:\(isOfKeyFrames ? segment.keyFrameBytes : segment.fragment.count)@\(segment.fragment.offset)",
        name,
      ]
    }
    return lines.joined(separator: "\n") + "\n#EXT-X-ENDLIST\n"
  }
}

// The MPD (ISO/IEC 23009-1), on-demand profile: each representation is one file whose sidx the player
// reads, so the manifest stays small whatever the title's length.

extension PublishedTitle {
  /// Lists the adaptation sets to which a player may switch from this one.
  static let switchingScheme = "urn:mpeg:dash:adaptation-set-switching:2016"

  /// The MPD's text.
  public var dashManifest: String {
    let duration = "PT\(decimalSeconds(microseconds: presentationMicroseconds))S"
    let buffer = "PT\(decimalSeconds(microseconds: segmentMicroseconds))S"
    let hasDolbyVision = videos.contains { $0.track.header.dolbyVision != nil }
    var lines = [
      #"<?xml version="1.0" encoding="UTF-8"?>"#,
      #"<MPD xmlns="urn:mpeg:dash:schema:mpd:2011" xmlns:cenc="urn:mpeg:cenc:2013" "#
        + (hasDolbyVision ? #"xmlns:scte214="urn:scte:dash:scte214-extensions" "# : "")
        + #"profiles="urn:mpeg:dash:profile:isoff-on-demand:2011" "#
        + #"type="static" mediaPresentationDuration="\#(duration)" minBufferTime="\#(buffer)">"#,
      #"  <Period id="0" start="PT0S" duration="\#(duration)">"#,
    ]
    // The first video set has id 0, and the others come after those of audio and subtitles.
    let others = audios.count + subtitles.count
    var count = 0
    for sets in ladders.map(adaptationSets) {
      let ids = (count..<count + sets.count).map { $0 == 0 ? 0 : others + $0 }
      for (set, id) in zip(sets, ids) { lines += videoSet(set, id: id, switchingTo: ids.filter { $0 != id }) }
      count += sets.count
    }
    for (index, audio) in audios.enumerated() { lines += audioSet(audio, id: index + 1) }
    for (index, text) in subtitles.enumerated() { lines += textSet(text, id: audios.count + index + 1) }
    lines += ["  </Period>", "</MPD>", ""]
    return lines.joined(separator: "\n")
  }

  /// 10 to 20 ms more than the picture's length, in whole hundredths. A player may watch the clock beside the media
  /// element (dash.js does, every 200 ms) and stops it when the time that the manifest says has come: were the two
  /// equal, now and then it would be stopped just before it has ended.
  var presentationMicroseconds: Int64 { (durationMicroseconds / 10_000 + 2) * 10_000 }

  /// An adaptation set has one key. The ladder's order is kept, because an alternate rendition replaces the next one.
  private func adaptationSets(of ladder: [Int]) -> [[Int]] {
    var sets: [[Int]] = []
    for index in ladder {
      if let last = sets.last?.last, keySignals[videos[last].keyTier] == keySignals[videos[index].keyTier] {
        sets[sets.count - 1].append(index)
      } else {
        sets.append([index])
      }
    }
    return sets
  }

  private func videoSet(_ ladder: [Int], id: Int, switchingTo others: [Int]) -> [String] {
    let largest = videos[ladder[0]].rung.size
    let aspect =
      Rational(Int64(largest.width), Int64(largest.height)).map { "\($0.numerator):\($0.denominator)" } ?? "1:1"
    let highestRate = rate(of: videos[ladder[0]])
    var lines = [
      #"    <AdaptationSet id="\#(id)" contentType="video" mimeType="video/mp4" subsegmentAlignment="true" "#
        + #"subsegmentStartsWithSAP="1" startWithSAP="1" maxWidth="\#(largest.width)" maxHeight="\#(largest.height)" "#
        + #"maxFrameRate="\#(highestRate)" par="\#(aspect)">"#
    ]
    lines += keySignals[videos[ladder[0]].keyTier]?.dashDescriptors ?? []
    // A player that cannot show them leaves the set alone (ITU-T H.273 has the numbers).
    if let hdr = videos[ladder[0]].coding.hdr {
      let colours = [
        ("ColourPrimaries", 9), ("MatrixCoefficients", 9), ("TransferCharacteristics", hdr == .hlg ? 18 : 16),
      ]
      lines += colours.map { #"      <EssentialProperty schemeIdUri="urn:mpeg:mpegB:cicp:\#($0)" value="\#($1)"/>"# }
    }
    if !others.isEmpty {
      let ids = others.map(String.init).joined(separator: ",")
      lines.append(#"      <SupplementalProperty schemeIdUri="\#(Self.switchingScheme)" value="\#(ids)"/>"#)
    }
    for index in ladder {
      let (video, size) = (videos[index], videos[index].rung.size)
      let dolbyVision = video.track.header.dolbyVision.map {
        #" scte214:supplementalCodecs="\#($0)" scte214:supplementalProfiles="db1p""#
      }
      lines.append(
        #"      <Representation id="v\#(index)" bandwidth="\#(video.track.peakBitrate)" "#
          + #"codecs="\#(video.track.header.codec)" width="\#(size.width)" height="\#(size.height)" "#
          + #"frameRate="\#(rate(of: video))" sar="1:1"\#(dolbyVision ?? "")>"#)
      if video.twinOf != nil { lines.append("        <!-- \(ManifestCut.twinMark) -->") }
      lines += base(video.name, video.track)
      lines.append("      </Representation>")
    }
    return lines + ["    </AdaptationSet>"]
  }

  private func audioSet(_ audio: PublishedAudio, id: Int) -> [String] {
    let source = audio.plan.source
    let isMain = audios.contains { $0.plan.isDefault && $0.plan.source == source }
    let role = [.commentary, .description].contains(source.kind) ? source.kind.rawValue : isMain ? "main" : "alternate"
    let head = [
      #"    <AdaptationSet id="\#(id)" contentType="audio" mimeType="audio/mp4" lang="\#(source.language)" "#
        + #"subsegmentAlignment="true" subsegmentStartsWithSAP="1" startWithSAP="1" "#
        + #"selectionPriority="\#(audio.plan.isDefault ? 2 : 1)">"#,
      keySignals[.audio]?.dashDescriptors.joined(separator: "\n"),
      source.label.map { "      <Label>\($0)</Label>" },
      #"      <Role schemeIdUri="urn:mpeg:dash:role:2011" value="\#(role)"/>"#,
    ].compactMap(\.self)
    // Streamed Atmos has 16 objects, as the HLS playlist says too.
    let atmos = [("Type", "JOC"), ("ComplexityIndex", "16")].map {
      #"        <SupplementalProperty schemeIdUri="tag:dolby.com,2018:dash:EC3_Extension\#($0):2018" value="\#($1)"/>"#
    }
    var lines =
      head + [
        #"      <Representation id="a\#(id - 1)" bandwidth="\#(audio.track.peakBitrate)" "#
          + #"codecs="\#(audio.track.header.codec)" audioSamplingRate="\#(AudioPlan.sampleRate)">"#,
        #"        <AudioChannelConfiguration schemeIdUri="urn:mpeg:dash:23003:3:audio_channel_configuration:2011" "#
          + #"value="\#(audio.plan.channels)"/>"#,
      ]
    if audio.plan.format == .atmos { lines += atmos }
    return lines + base(audio.name, audio.track) + ["      </Representation>", "    </AdaptationSet>"]
  }

  private func textSet(_ text: PublishedSubtitles, id: Int) -> [String] {
    [
      #"    <AdaptationSet id="\#(id)" contentType="text" mimeType="text/vtt" lang="\#(text.track.language)">"#,
      #"      <Role schemeIdUri="urn:mpeg:dash:role:2011" value="\#(text.track.kind.dashRole)"/>"#,
      #"      <Representation id="t\#(id)" bandwidth="256">"#, "        <BaseURL>\(text.name)</BaseURL>",
      "      </Representation>", "    </AdaptationSet>",
    ]
  }

  private func base(_ name: String, _ track: PackedTrack) -> [String] {
    [
      "        <BaseURL>\(name)</BaseURL>",
      #"        <SegmentBase indexRange="\#(track.index.offset)-\#(track.index.end - 1)" "#
        + #"timescale="\#(track.timescale)">"#,
      #"          <Initialization range="\#(track.initialisation.offset)-\#(track.initialisation.end - 1)"/>"#,
      "        </SegmentBase>",
    ]
  }
}

extension SubtitleTrack.Kind {
  var dashRole: String {
    switch self {
    case .full: "subtitle"
    case .forced: "forced-subtitle"
    case .sdh: "caption"
    }
  }
}

import Base
import TestWorld
import Testing

@testable import Media

/// Two seconds and a half at 24 frames a second, two rungs, one sound.
func publishedTitle(channels: [Int] = [2]) throws -> PublishedTitle {
  let plan = try EncodePlan(clip(frames: 60, channels: channels))
  var videos: [PublishedVideo] = []
  for (index, rendition) in [plan.renditions[0], plan.renditions[2]].enumerated() {
    let shots = try [48, 12].map { try FragmentedFile.scan(FragmentedFile.video(plan, rendition.rung, frames: $0)) }
    videos.append(PublishedVideo(name: "video\(index).mp4", rendition, track: try TrackFile.joined(shots)))
  }
  var audios: [PublishedAudio] = []
  for (index, sound) in plan.audio.enumerated() where sound.isAAC {
    let file = try FragmentedFile.scan(FragmentedFile.sound(channels: sound.channels, frames: 130))
    let track = try file.packedAudio(sound, starts: [0, 48_000, 60_000], timescale: 24_000)
    audios.append(PublishedAudio(name: "audio\(index).mp4", plan: sound, track: track))
  }
  return PublishedTitle(rate: plan.timeline.rate, videos: videos, audios: audios)
}

@Suite struct ManifestTests {
  @Test func audioSpansAreJoinedAtTheirKeptFrames() throws {
    let track = try EncodePlan(clip(frames: 60, channels: [2])).audio[0]
    let file = try FragmentedFile.scan(FragmentedFile.sound(channels: 2, frames: 130))
    func packed(_ frames: [Range<Int>]) throws -> PackedTrack {
      try file.packedAudio(track, starts: [0, 48_000, 60_000], timescale: 24_000, spans: frames.map { (file, $0) })
    }
    let joined = try packed([0..<70, 16..<76])
    #expect(try joined.segments.map(\.startTicks) == packed([]).segments.map(\.startTicks))
    #expect(joined.pieces.compactMap { if case .source(_, let number) = $0 { number } else { nil } }.contains(1))
    #expect(throws: MediaFailure.self) { try packed([0..<70, 100..<160]) }
  }

  @Test func aTrackIsDescribedAlikeOnAnotherNode() throws {
    let made = try publishedTitle(channels: [6])
    var sent = made
    func copy(_ track: PackedTrack) throws -> PackedTrack {
      try track.encoded.withReader { try PackedTrack(from: &$0) }
    }
    for number in sent.videos.indices { sent.videos[number].track = try copy(made.videos[number].track) }
    for number in sent.audios.indices { sent.audios[number].track = try copy(made.audios[number].track) }
    #expect(sent.dashManifest == made.dashManifest && sent.videos[0].track.sizeBytes == made.videos[0].track.sizeBytes)
    #expect(sent.audios[1].track.header == made.audios[1].track.header)
    #expect(sent.videos[1].track.segments == made.videos[1].track.segments)
  }

  @Test(arguments: [(720, [0, 1, 3, 5]), (480, [2, 4, 5]), (360, [4, 5])])
  func aTwinStandsInPlaceOfItsRung(maxLines: Int, kept: [Int]) throws {
    let plan = try EncodePlan(clip(frames: 240, channels: []))
    #expect(plan.renditions.map { $0.twinOf?.label } == [nil, "480p", nil, "360p", nil, nil])
    let videos = try plan.renditions.enumerated().map { number, rendition in
      let shot = try FragmentedFile.scan(FragmentedFile.video(plan, rendition.rung, frames: 48))
      return PublishedVideo(name: "video\(number).mp4", rendition, track: try TrackFile.joined([shot]))
    }
    let title = PublishedTitle(rate: plan.timeline.rate, videos: videos, audios: [])
    let hls = title.multivariantPlaylist(videoPlaylists: videos.map(\.name), audioPlaylists: [], subtitlePlaylists: [])
    for (text, mark) in [(hls, "#EXT-X-STREAM-INF"), (title.dashManifest, "</Representation>")] {
      let cut = ManifestCut.cut(text, maxLines: maxLines)
      #expect(
        videos.indices.filter { cut.contains(videos[$0].name) } == kept && cut.ranges(of: mark).count == kept.count)
    }
  }

  @Test func subtitlesStandInBothManifests() throws {
    var title = try publishedTitle(channels: [])
    title.subtitles = try ["ger.forced", "pt-BR.sdh"].map {
      PublishedSubtitles(name: "text.webvtt", track: try #require(SubtitleTrack(name: $0)))
    }
    let hls = title.multivariantPlaylist(
      videoPlaylists: ["a", "b"], audioPlaylists: [], subtitlePlaylists: ["c", "d"])
    #expect(hls.contains(#"LANGUAGE="de",DEFAULT=NO,AUTOSELECT=YES,FORCED=YES,URI="c""#))
    #expect(hls.contains(#"music-and-sound",URI="d""#) && hls.ranges(of: #",SUBTITLES="subtitles""#).count == 2)
    let dash = ManifestCut.cut(title.dashManifest, maxLines: 480)
    #expect(dash.contains("forced-subtitle") && dash.contains(#"mimeType="text/vtt" lang="pt-br""#))
    for name in ["", "e", "en.", "en.loud", "en\"", "en\n", "é-a"] { #expect(SubtitleTrack(name: name) == nil) }
  }

  /// Thumbnails for a title with so many segments of two seconds.
  private func trickPlay(segments: Int64) throws -> TrickPlay {
    var title = try publishedTitle()
    title.videos.removeLast()
    title.videos[0].track.segments = (0..<segments).map {
      Segment(range: FileRange(offset: 0, count: 1), typeBytes: 0, startTicks: $0 * 48_000, durationTicks: 48_000)
    }
    title.videos[0].track.frameCount = Int(segments) * 48
    return TrickPlay(title)
  }

  @Test func thumbnailsPassOverFadesAndFlashes() throws {
    func shot(_ entropy: (Int) -> Double) -> [Double] { (0..<48).map(entropy) }
    let shots = [
      shot { 6.8 + Double($0) / 240 },
      // It fades in; it is black until near its end; it fades in and has a flash in its middle; it is all black.
      shot { min(7, Double($0)) }, shot { $0 < 40 ? 0 : 1.5 }, shot { $0 < 3 || (22...25).contains($0) ? 1 : 7 },
      shot { _ in 0 },
    ]
    var choice = ThumbnailChoice(try trickPlay(segments: 6))
    for entropy in shots.joined() {
      choice.take(line: "frame:0    pts:0       pts_time:0")
      choice.take(line: "lavfi.entropy.entropy.normal.Y=\(entropy)")
    }
    // The last shot was not measured.
    #expect(choice.chosen.frames == [0, 48 + 24, 96 + 40, 144 + 26, 192, 240])
    #expect(choice.chosen.seekMicroseconds(to: 1) == 3_000_000)
  }

  @Test func thumbnailsCoverAFilm() throws {
    let film = try trickPlay(segments: 3598)
    let index = film.index(sheets: film.sheetFiles)
    #expect(index.hasPrefix("WEBVTT\n\n00:00:00.000 --> 00:00:10.000\nsheet1.jpg#xywh=0,0,256,144\n"))
    #expect(index.contains("00:06:10.000 --> 00:06:20.000\nsheet2.jpg#xywh=256,0,256,144\n"))
    #expect(index.hasSuffix("01:59:50.000 --> 01:59:56.000\nsheet20.jpg#xywh=1280,720,256,144\n"))
  }

  @Test func theStillIsNeitherBlackNorTheEnding() throws {
    func best(_ frames: [(luma: Int, entropy: Double)]) throws -> Int? {
      var choice = StillChoice(try trickPlay(segments: Int64(frames.count)))
      for frame in frames {
        choice.take(line: "frame:0")
        choice.take(line: "lavfi.signalstats.YAVG=\(frame.luma)")
        choice.take(line: "lavfi.entropy.normalized_entropy.normal.Y=\(frame.entropy)")
      }
      return choice.best
    }
    #expect(try best([(16, 0), (100, 0.6), (100, 0.8), (20, 0.9), (120, .nan), (120, 0.95)]) == 2)
    #expect(try best([(16, 0), (120, 0.1)]) == nil)
  }

  @Test func lengths() throws {
    let title = try publishedTitle()
    #expect(title.durationMicroseconds == 2_500_000)
    #expect(title.segmentMicroseconds == 2_000_000)
    #expect(decimalSeconds(microseconds: 2_002_000) == "2.002000")
    #expect(decimalSeconds(microseconds: 41) == "0.000041")
    #expect(decimal(23_976, unit: 1000) == "23.976")
  }

  @Test func anOlderMPDIsServedWithoutItsRepeatedFrameRate() throws {
    let mpd = try publishedTitle().dashManifest
    let older = mpd.replacing(" maxFrameRate=", with: " frameRate=")
    #expect(older != mpd && ManifestCut.cut(older, maxLines: nil) == mpd)
    #expect(ManifestCut.cut(older, maxLines: 480) == ManifestCut.cut(mpd, maxLines: 480))
  }

  @Test func theMPD() throws {
    let title = try publishedTitle()
    let expected = """
      <?xml version="1.0" encoding="UTF-8"?>
      <MPD xmlns="urn:mpeg:dash:schema:mpd:2011" xmlns:cenc="urn:mpeg:cenc:2013" \
      profiles="urn:mpeg:dash:profile:isoff-on-demand:2011" \
      type="static" mediaPresentationDuration="PT2.520000S" minBufferTime="PT2.000000S">
        <Period id="0" start="PT0S" duration="PT2.520000S">
          <AdaptationSet id="0" contentType="video" mimeType="video/mp4" subsegmentAlignment="true" \
      subsegmentStartsWithSAP="1" startWithSAP="1" maxWidth="1280" maxHeight="720" maxFrameRate="24" par="16:9">
            <Representation id="v0" bandwidth="35376" codecs="avc1.64001f" width="1280" height="720" \
      frameRate="24" sar="1:1">
              <BaseURL>video0.mp4</BaseURL>
              <SegmentBase indexRange="447-510" timescale="24000">
                <Initialization range="0-446"/>
              </SegmentBase>
            </Representation>
            <Representation id="v1" bandwidth="35376" codecs="avc1.64001f" width="640" height="360" \
      frameRate="24" sar="1:1">
              <BaseURL>video1.mp4</BaseURL>
              <SegmentBase indexRange="447-510" timescale="24000">
                <Initialization range="0-446"/>
              </SegmentBase>
            </Representation>
          </AdaptationSet>
          <AdaptationSet id="1" contentType="audio" mimeType="audio/mp4" lang="en" subsegmentAlignment="true" \
      subsegmentStartsWithSAP="1" startWithSAP="1" selectionPriority="2">
            <Role schemeIdUri="urn:mpeg:dash:role:2011" value="main"/>
            <Representation id="a0" bandwidth="80730" codecs="mp4a.40.2" audioSamplingRate="48000">
              <AudioChannelConfiguration schemeIdUri="urn:mpeg:dash:23003:3:audio_channel_configuration:2011" \
      value="2"/>
              <BaseURL>audio0.mp4</BaseURL>
              <SegmentBase indexRange="459-522" timescale="48000">
                <Initialization range="0-458"/>
              </SegmentBase>
            </Representation>
          </AdaptationSet>
        </Period>
      </MPD>

      """
    #expect(title.dashManifest == expected)
  }

  @Test func theMultivariantPlaylist() throws {
    let title = try publishedTitle(channels: [6])
    let text = title.multivariantPlaylist(
      videoPlaylists: ["v0.m3u8", "v1.m3u8"], audioPlaylists: ["a0.m3u8", "a1.m3u8"])
    let expected = """
      #EXTM3U
      #EXT-X-VERSION:7
      #EXT-X-INDEPENDENT-SEGMENTS

      #EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID="audio",NAME="en",LANGUAGE="en",DEFAULT=YES,AUTOSELECT=YES,CHANNELS="2",\
      URI="a0.m3u8"
      #EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID="surround",NAME="en",LANGUAGE="en",DEFAULT=YES,AUTOSELECT=YES,CHANNELS="6",\
      URI="a1.m3u8"
      #EXT-X-STREAM-INF:BANDWIDTH=106678,AVERAGE-BANDWIDTH=106678,CODECS="avc1.64001f,mp4a.40.2",\
      RESOLUTION=1280x720,FRAME-RATE=24.000,AUDIO="audio",CLOSED-CAPTIONS=NONE
      v0.m3u8
      #EXT-X-STREAM-INF:BANDWIDTH=106678,AVERAGE-BANDWIDTH=106678,CODECS="avc1.64001f,mp4a.40.2",\
      RESOLUTION=640x360,FRAME-RATE=24.000,AUDIO="audio",CLOSED-CAPTIONS=NONE
      v1.m3u8
      #EXT-X-STREAM-INF:BANDWIDTH=106678,AVERAGE-BANDWIDTH=106678,CODECS="avc1.64001f,mp4a.40.2",\
      RESOLUTION=1280x720,FRAME-RATE=24.000,AUDIO="surround",CLOSED-CAPTIONS=NONE
      v0.m3u8
      #EXT-X-STREAM-INF:BANDWIDTH=106678,AVERAGE-BANDWIDTH=106678,CODECS="avc1.64001f,mp4a.40.2",\
      RESOLUTION=640x360,FRAME-RATE=24.000,AUDIO="surround",CLOSED-CAPTIONS=NONE
      v1.m3u8

      """
    #expect(text == expected)
    let silent = try publishedTitle(channels: [])
    let alone = silent.multivariantPlaylist(videoPlaylists: ["v0.m3u8", "v1.m3u8"], audioPlaylists: [])
    #expect(!alone.contains("AUDIO") && alone.contains("CODECS=\"avc1.64001f\""))
    #expect(!silent.dashManifest.contains("audio"))
  }

  @Test func theDolbyGroupHasEveryMemberOfTheAACGroup() throws {
    var title = try publishedTitle(channels: [6, 2])
    var dolby = title.audios[1]
    dolby.plan.format = .eac3
    dolby.track.header.codec = "ec-3"
    title.audios.insert(dolby, at: 2)
    let lines = title.multivariantPlaylist(videoPlaylists: ["a", "b"], audioPlaylists: ["en2", "en6", "ec3", "other"])
      .split(separator: "\n")
    func members(of group: String) -> [[Substring]] {
      lines.filter { $0.contains("GROUP-ID=\"\(group)\"") }.map { Array($0.split(separator: ",").dropFirst(2)) }
    }
    #expect(members(of: "dolby").map { $0.dropLast(2) } == members(of: "audio").map { $0.dropLast(2) })
    #expect(
      members(of: "dolby").map { $0.suffix(2).joined(separator: ",") }
        == [#"CHANNELS="6",URI="ec3""#, #"CHANNELS="2",URI="other""#])
    #expect(lines.count { $0.contains(#"AUDIO="dolby""#) && $0.contains(#",ec-3,mp4a.40.2""#) } == 2)
    #expect(lines.count { $0.contains(#"AUDIO="audio""#) && !$0.contains("ec-3") } == 2)
  }

  @Test func bothManifestsSignalAtmos() throws {
    var title = try publishedTitle(channels: [6])
    var atmos = title.audios[1]
    atmos.plan.format = .atmos
    atmos.track.header.codec = "ec-3"
    title.audios.append(atmos)
    let playlist = title.multivariantPlaylist(videoPlaylists: ["v0", "v1"], audioPlaylists: ["a0", "a1", "a2"])
    #expect(playlist.contains(#"CHANNELS="16/JOC",URI="a2""#))
    for property in [#"Type:2018" value="JOC""#, #"ComplexityIndex:2018" value="16""#] {
      #expect(title.dashManifest.ranges(of: "tag:dolby.com,2018:dash:EC3_Extension\(property)").count == 1)
    }
  }

  /// The title with one video track, whose segments have these lengths and bitrates.
  private func title(segments: [(seconds: Int64, kbps: Int64)], channels: [Int] = []) throws -> PublishedTitle {
    var title = try publishedTitle(channels: channels)
    title.videos.removeLast()
    title.videos[0].track.segments = segments.map { seconds, kbps in
      Segment(
        range: FileRange(offset: 0, count: seconds * kbps * 125), typeBytes: 0, startTicks: 0,
        durationTicks: seconds * 24_000, keyFrameBytes: 12_500)
    }
    return title
  }

  @Test func aShortBusyShotDoesNotSetTheBandwidth() throws {
    let hls = try title(segments: [(5, 1000), (1, 6000), (3, 1000), (5, 2000)])
      .multivariantPlaylist(videoPlaylists: ["a"], audioPlaylists: [], keyFramePlaylists: ["b"])
    // Both peaks are those of the second and third segment together.
    #expect(hls.contains("#EXT-X-STREAM-INF:BANDWIDTH=2250000,") && hls.contains("FRAME-STREAM-INF:BANDWIDTH=50000,"))
  }

  @Test func audioAndVideoHaveOneTargetDuration() throws {
    for (seconds, target) in [(5, 5), (1, 2)] as [(Int64, Int)] {
      let title = try title(segments: [(seconds, 1000)], channels: [2])
      for playlist in [title.mediaPlaylist(of: title.videos[0]), title.mediaPlaylist(of: title.audios[0])] {
        #expect(playlist.contains("#EXT-X-TARGETDURATION:\(target)\n"))
      }
    }
  }

  /// What is left is what would have been written without the rungs that are not.
  @Test func manifestsAreCutToAPlan() throws {
    let title = try publishedTitle()
    let smaller = PublishedTitle(rate: title.rate, videos: [title.videos[1]], audios: title.audios)
    func playlist(_ title: PublishedTitle, _ names: [String]) -> String {
      title.multivariantPlaylist(videoPlaylists: names, audioPlaylists: ["a0.m3u8"])
    }
    let (mpd, master) = (title.dashManifest, playlist(title, ["v0.m3u8", "v1.m3u8"]))
    for maxLines in [360, 719] {
      #expect(
        ManifestCut.cut(mpd, maxLines: maxLines)
          == smaller.dashManifest.replacing("<Representation id=\"v0\"", with: "<Representation id=\"v1\""))
      #expect(ManifestCut.cut(master, maxLines: maxLines) == playlist(smaller, ["v1.m3u8"]))
    }
    let whole = title.mediaPlaylist(of: title.videos[0])
    for text in [mpd, master, whole, "", "#EXTM3U", "<Representation width=\"9999999999999999999\" height=\"\""] {
      #expect(ManifestCut.cut(text, maxLines: 720) == text)
    }
  }

  @Test func eachLadderIsASetOfItsOwn() throws {
    var title = try publishedTitle()
    title.videos += title.videos
    for index in [2, 3] { title.videos[index].coding = Coding(codec: .hevc, hdr: .hdr10) }
    let mpd = ManifestCut.cut(title.dashManifest, maxLines: 480)
    #expect(mpd.ranges(of: #"maxWidth="640""#).count == 2 && mpd.contains(#"TransferCharacteristics" value="16""#))
    #expect(mpd.contains(#"<AdaptationSet id="2" contentType="video""#))
    let hls = title.multivariantPlaylist(
      videoPlaylists: ["a", "b", "c", "d"], audioPlaylists: ["e"], keyFramePlaylists: ["f", "g"])
    #expect(hls.ranges(of: "VIDEO-RANGE=PQ").count == 3 && hls.contains(#"=640x360,VIDEO-RANGE=SDR,URI="f""#))
    #expect(hls.ranges(of: "VIDEO-RANGE=SDR").count == 3)
    let first = title.videos[1].track.segments[0]
    // A head with 48 frames' sizes, and the key frame.
    #expect(first.keyFrameBytes == 300 + 900)
    let keyFrames = title.mediaPlaylist(of: title.videos[1], isOfKeyFrames: true)
    #expect(keyFrames.contains("RANGE:1200@\(first.fragment.offset)\n"))
  }

  @Test func aKeyHasAnAddressAndIsNoFile() throws {
    var title = try publishedTitle()
    let keys = encryption(.cbcs, generation: TitleKeySet.singleKeyGeneration)
    title.keySignals = keys.signals
    let playlist = title.mediaPlaylist(of: title.videos[0])
    #expect(playlist.contains(keys.keySet.name().fileName) && PublishedFile.named(in: playlist).isEmpty)
    #expect(!playlist.contains("0707") && !playlist.contains("BwcH"))
    let forBrowsers = Encryption.forBrowserKeys(playlist)
    #expect(forBrowsers.contains("org.w3.clearkey") && !forBrowsers.contains("identity"))
  }

  @Test func theMediaPlaylist() throws {
    let title = try publishedTitle()
    let text = title.mediaPlaylist(of: title.videos[0])
    let ranges = title.videos[0].track.segments.map { "\($0.fragment.count)@\($0.fragment.offset)" }
    let expected = """
      #EXTM3U
      #EXT-X-VERSION:7
      #EXT-X-TARGETDURATION:2
      #EXT-X-MEDIA-SEQUENCE:0
      #EXT-X-PLAYLIST-TYPE:VOD
      #EXT-X-INDEPENDENT-SEGMENTS
      #EXT-X-MAP:URI="video0.mp4",BYTERANGE="447@0"
      #EXTINF:2.000000,
      #EXT-X-BYTERANGE:\(ranges[0])
      video0.mp4
      #EXTINF:0.500000,
      #EXT-X-BYTERANGE:\(ranges[1])
      video0.mp4
      #EXT-X-ENDLIST

      """
    #expect(text == expected)
  }
}

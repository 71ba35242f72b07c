// A published title is read back from its manifests, and gets other tracks.

import Base
import Testing

@testable import Media

@Suite struct LateTrackTests {
  private let german = AudioTrackName(language: "de", kind: .main)

  private func playlists(of title: PublishedTitle) -> [String] {
    title.videos.map { title.mediaPlaylist(of: $0) } + title.audios.map { title.mediaPlaylist(of: $0) }
      + title.subtitles.map { title.mediaPlaylist(of: $0) }
      + title.keyFrameVideos.map { title.mediaPlaylist(of: $0, isOfKeyFrames: true) }
  }

  @Test func theManifestsOfATitleThatIsReadBackAreTheSame() throws {
    var title = try publishedTitle(channels: [6, 2])
    title.keySignals = encryption(.cenc, generation: TitleKeySet.singleKeyGeneration).signals
    title.videos[0].twinOf = title.videos[1].rung
    title.setSubtitles(try #require(SubtitleTrack(name: "pt-br.sdh")), to: "text.webvtt")
    let described = title.audios.map {
      JSON.object([
        "language": "en", "format": .string($0.plan.format.rawValue), "is_default": .bool($0.plan.isDefault),
      ])
    }
    let read = try StoredManifests(mpd: title.dashManifest, mediaPlaylists: playlists(of: title))
      .title(audioTracks: described)
    // The first audio segment's duration includes the priming now.
    let bandwidth = /bandwidth="\d+" codecs="mp4a/
    #expect(read.dashManifest.replacing(bandwidth, with: "") == title.dashManifest.replacing(bandwidth, with: ""))
    #expect(playlists(of: read) == playlists(of: title))
    #expect(throws: DecodeError.self) {
      try StoredManifests(mpd: title.dashManifest, mediaPlaylists: []).title(audioTracks: described)
    }
  }

  @Test func thereIsAlwaysOneDefaultTrack() throws {
    var title = try publishedTitle()
    let english = title.audios[0].plan.source.trackName
    let stereo = [StoredAudio(file: "dub.mp4", .stereo, channels: 2, track: title.audios[0].track)]
    func defaults() -> [String] { title.audios.filter(\.plan.isDefault).map(\.plan.source.language) }
    title.setAudio(german, to: stereo.published(as: german))
    #expect(defaults() == ["en"] && title.audios.count == 2)
    title.setAudio(english, to: stereo.published(as: english))
    #expect(defaults() == ["en"] && title.audios.map(\.name) == ["dub.mp4", "dub.mp4"])
    title.setAudio(english, to: [])
    #expect(defaults() == ["de"])
  }

  /// For a title of 100 seconds at 24 frames a second.
  private func planOfDub(milliseconds: Int) throws -> EncodePlan {
    var title = try publishedTitle()
    title.videos[0].track.segments[1].durationTicks = 98 * 24_000
    let fit = DubFit(title)
    var survey = Survey(try fit.source(ffprobe: #"{"streams":[{"index":0,\#(sound())}],"format":{}}"#))
    survey.take(line: "0, \(Survey.pictureMark - 1), 0, \(milliseconds * 48)")
    var recipe = Recipe()
    recipe.dub = german
    return try fit.plan(survey, recipe).1
  }

  @Test func aDubHasItsTitlesLength() throws {
    let plan = try planOfDub(milliseconds: 102_000)
    #expect(plan.expectedFrames == 2400 && plan.audio.map(\.source.trackName) == [german])
    #expect(plan.remarks.map(\.code) == [.drift])
    #expect(try planOfDub(milliseconds: 100_050).remarks.isEmpty)
  }

  @Test(arguments: [(96_000, "made for 25 fps"), (80_080, "made for 29.97 fps"), (60_000, "belongs to this cut")])
  func aDubForAnotherRateOrCutIsRefused(milliseconds: Int, words: String) throws {
    let failure = #expect(throws: MediaFailure.self) { try planOfDub(milliseconds: milliseconds) }
    #expect(failure?.code == .dub && failure?.details.contains(words) == true)
  }
}

// Tiers, their keys' names, and the manifests of a title with a key for each.

import Base
import Crypto
import Testing

@testable import Media

func encryption(_ scheme: Recipe.Protection, generation: Int) -> TitleEncryption {
  let keySet = TitleKeySet(videoID: "film", scheme: scheme, systems: [], generation: generation)
  let keys = keySet.name().keys.indices.map { ContentKey(Array(repeating: UInt8(7 + $0), count: 16)) }
  return TitleEncryption(keySet, keys: keys)
}

@Suite struct KeyTierTests {
  private let keys = encryption(.cbcs, generation: 1)

  /// - Parameter heights: negative for an alternate rendition.
  private func title(heights: [Int]) throws -> PublishedTitle {
    var title = try publishedTitle()
    title.videos = heights.enumerated().map { number, height in
      var video = title.videos[0]
      video.name = "video\(number).mp4"
      video.rung.size = PixelSize(abs(height) * 16 / 9, abs(height))
      video.twinOf = height < 0 ? video.rung : nil
      return video
    }
    title.keySignals = keys.signals
    return title
  }

  /// Such as `0>2,3 upTo720 v1 v2`: a set's ID, those that it switches to, its key and its representations.
  private func sets(in mpd: String) -> [String] {
    let lines = ManifestLine.all(in: mpd)
    return lines.elements("AdaptationSet").map { range in
      let set = Array(lines[range])
      let others = set.first("<SupplementalProperty ")?["value"].map { ">\($0)" } ?? ""
      let tiers = KeyTier.allCases.filter { set.text.contains(keys[$0].name.uuid) }.map { "\($0)" }
      let ids = set.filter { $0.starts(with: "<Representation ") }.map { String($0["id"] ?? "") }
      return (["\(set[0]["id"] ?? "")\(others)"] + tiers + ids).joined(separator: " ")
    }
  }

  @Test(arguments: [
    (1280, 720, KeyTier.upTo720), (720, 1280, .upTo720), (1296, 728, .upTo720), (1920, 400, .upTo1080),
    (1080, 1920, .upTo1080), (800, 800, .upTo1080), (1920, 1088, .upTo1080), (2560, 720, .above1080),
  ])
  func aPictureIsInTheTierOfItsBox(width: Int, height: Int, tier: KeyTier) {
    #expect(KeyTier(video: PixelSize(width, height)) == tier)
  }

  @Test(arguments: [480, 720, 1080, 2160], [[2160, 1080, 720, 480], [1440, 720, 480], [780, -780, 480, -780, 360]])
  func aPlanIsGrantedTheKeysOfItsManifest(maxLines: Int, heights: [Int]) throws {
    let title = try title(heights: heights)
    let mpd = ManifestCut.cut(title.dashManifest, maxLines: maxLines)
    let granted = KeyTier.granted(videos: title.videos.map(\.rung.size), hasAudio: true, maxLines: maxLines)
    let needed = KeyTier.allCases.filter { mpd.contains(keys[$0].name.uuid) }
    // Alternate renditions may have replaced all of a lower tier.
    #expect(needed.allSatisfy(granted.contains) && granted.last == needed.last)
  }

  @Test func eachKeyHasAnAdaptationSetThatNamesTheOthers() throws {
    let mpd = try title(heights: [2160, 1080, -1080, 720, 480]).dashManifest
    #expect(sets(in: mpd) == ["0>2,3 above1080 v0", "2>0,3 upTo1080 v1 v2", "3>0,2 upTo720 v3 v4", "1 audio a0"])
    #expect(sets(in: ManifestCut.cut(mpd, maxLines: 1080)) == ["2>3 upTo1080 v1 v2", "3>2 upTo720 v4", "1 audio a0"])
    #expect(sets(in: ManifestCut.cut(mpd, maxLines: 720)) == ["3 upTo720 v3 v4", "1 audio a0"])
  }

  @Test func aPlaylistNamesOnlyItsOwnKey() throws {
    let title = try title(heights: [2160, 1080, 720])
    let playlists = title.audios.map { title.mediaPlaylist(of: $0) } + title.videos.map { title.mediaPlaylist(of: $0) }
    let named = playlists.map { text in KeyTier.allCases.filter { text.contains(keys[$0].name.fileName) } }
    #expect(named == [[.audio], [.above1080], [.upTo1080], [.upTo720]])
  }

  /// It would lead to the track and its key.
  @Test func aKeyFramePlaylistAboveThePlanIsLeftOut() throws {
    let text = try title(heights: [1080])
      .multivariantPlaylist(videoPlaylists: ["video"], audioPlaylists: ["audio"], keyFramePlaylists: ["frames"])
    #expect(ManifestCut.cut(text, maxLines: 1080).contains("frames"))
    #expect(!ManifestCut.cut(text, maxLines: 720).contains("frames"))
  }

  @Test func aTitleIsReadBackWithEachKey() throws {
    let title = try title(heights: [2160, 780, -780, 480, -780, 360])
    let playlists = title.videos.map { title.mediaPlaylist(of: $0) } + title.audios.map { title.mediaPlaylist(of: $0) }
    let read = try StoredManifests(mpd: title.dashManifest, mediaPlaylists: playlists).title(audioTracks: [.object([])])
    #expect(read.keySignals == title.keySignals && sets(in: read.dashManifest) == sets(in: title.dashManifest))
  }

  @Test func aSingleKeyKeepsItsNameAndOneAdaptationSet() throws {
    let single = encryption(.cenc, generation: TitleKeySet.singleKeyGeneration)
    let name = single.keySet.name(of: [.upTo720])
    #expect(name.fileName == Hex.encode(SHA256.digest(Array("key of film".utf8))) + ".key")
    #expect(name.keys == [name] && name.wholeSet == name && name.tiers == nil)
    var title = try title(heights: [1080, 720])
    title.keySignals = single.signals
    #expect(sets(in: title.dashManifest) == ["0 v0 v1", "1 a0"])
  }

  @Test func generationsAndKeyServersShareNoName() {
    let sets = [0, 1, 2].flatMap { generation in
      [[], [DRMSystem.widevine]].map {
        TitleKeySet(videoID: "film", scheme: .cenc, systems: $0, generation: generation)
      }
    }
    #expect(Set(sets.flatMap { $0.name().keys.map(\.uuid) }).count == 2 + 4 * 4)
  }
}

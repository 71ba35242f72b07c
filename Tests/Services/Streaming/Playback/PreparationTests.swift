// A manifest's `start`, and the preparation of an episode.

import AccountRecords
import Base
import Crypto
import Media
import Slots
import TestCompany
import TestWeb
import TestWorld
import Testing
import Titles
import Web

@testable import Playback

private final class NoHolders: MediaDirectory {
  func members() -> [MediaNode] { [] }
}

private final class ListedStreams: StreamSlots {
  var streams: [PlayingStream] = []

  func begin(_ stream: PlayingStream, of userID: UUID, limit: Int, readAhead: AccountReadAhead?) { streams = [stream] }
  func playing(_ userID: UUID) -> [PlayingStream] { streams }
}

/// One track, whose segments have three seconds.
private final class OneTrack: StartDataSource {
  static let file = PublishedFile(sha256: String(repeating: "a", count: 64), type: "mp4")
  var segments: UInt32 = 100
  var isQuick = true
  var asked: [(position: Int64, admitsToTracks: Bool)] = []

  func startData(of mpdURL: String, at point: StartPoint, admitsToTracks: Bool) -> StartData? {
    asked.append((point.positionMilliseconds, admitsToTracks))
    var writer = ByteWriter()
    writer.uint32(40 + 12 * segments)
    writer.append(utf8: "sidx")
    for word: UInt32 in [1 << 24, 1, 1000, 0, 0, 0, 0, segments] { writer.uint32(word) }
    for _ in 0..<segments { for word: UInt32 in [1, 3000, 0] { writer.uint32(word) } }
    let index = try? SegmentIndex(head: writer.take(), fileBytes: Int64(40 + 13 * segments))
    let excerpt = index?.excerpt(fromMilliseconds: point.positionMilliseconds)
    let track = StartData.Track(file: Self.file, cdnTemplate: nil, excerpt: excerpt)
    return isQuick ? StartData(mpd: "<MPD/>", tracks: [track]) : nil
  }
}

@Suite struct PreparationTests {
  private let addresses = MediaAddresses(secrets: SecretRing(Site.secret), lifetimeSeconds: 600)
  private let company: Company
  private let slots = ListedStreams()
  private let source = OneTrack()

  init() throws {
    company = try Company()
    company.add(title: "film")
    company.add(title: "show") { series in
      series.type = "series"
      series.episodes = [1, 2].map { Title.Episode(season: 1, number: $0, id: "e\($0)", title: "") }
    }
    for id in ["film", "e1", "e2"] {
      try company.cql(
        "INSERT INTO marquee.encodes (video_id, dash_path, hls_path, duration_ms, holders, variants)"
          + #" VALUES ('\#(id)', 'd.mpd', 'h.m3u8', 300000, {'here'}, '[{"protection":"cenc"}]')"#)
      company.shelf.set(rights: nil, isEncoded: true, durationMilliseconds: 300_000, of: id)
    }
    company.serve(
      PlaybackService(
        session: company.session, company.loop, directory: NoHolders(), addresses: addresses, shelf: company.shelf,
        titles: company, streams: slots, startData: source))
  }

  @discardableResult
  private func play(_ id: String, _ more: String = "") throws -> JSON? {
    try company.ask(.post, "playback/manifest", #""video_id":"\#(id)","device":{"type":"web"}\#(more)"#).json
  }

  @Test func theNextEpisodeIsNamedOnlyIfItsDateIsAnnounced() throws {
    let date = company.now + 60_000
    for isAnnounced in [false, true] {
      company.add(title: "e2") {
        $0.liveFromMilliseconds = date
        $0.isAnnounced = isAnnounced
      }
      let manifest = try play("e1")
      #expect(manifest?["next_episode"] == nil && (manifest?["coming_episode"] != nil) == isAnnounced)
      #expect(manifest?["coming_episode"]?["available_from_ms"]?.integer == (isAnnounced ? date : nil))
    }
  }

  private func prepare(_ id: String = "e2") throws -> SiteAnswer {
    try company.ask(.post, "playback/preparation", #""video_id":"\#(id)","device":{"type":"web"}"#)
  }

  /// What all URLs of a response admit to.
  private func admitted(by answer: SiteAnswer) throws -> [String] {
    try answer.text.matches(of: /\/media\/([^"?]+)/).map { try addresses.verified(String($0.1)).grant.file }
  }

  private func stop(_ id: String, atMilliseconds position: Int) throws {
    #expect(
      try company.ask(.put, "playback/position", #""video_id":"\#(id)","position_ms":\#(position)"#).status == 200)
  }

  @Test func aManifestHasItsStartOnlyOnRequestAndIfItIsQuick() throws {
    try stop("film", atMilliseconds: 31_000)
    #expect(try play("film")?["start"] == nil && source.asked.isEmpty)
    func firstNumber(_ request: String) throws -> Int64? {
      try play("film", #","start":\#(request)"#)?["start"]?["tracks"]?.array?.first?["index"]?["first_number"]?.integer
    }
    #expect(try firstNumber("{}") == 11 && firstNumber(#"{"position_ms":0}"#) == 1)
    source.isQuick = false
    let manifest = try play("film", #","start":{}"#)
    #expect(manifest?["manifests"] != nil && manifest?["start"] == nil)
  }

  @Test func preparingAdmitsToTheFirstSegmentsAndTheLicenceAlone() throws {
    try play("e1")
    let before = slots.streams
    let files = try admitted(by: prepare())
    let key = TitleKeySet(videoID: "e2", scheme: .cenc, systems: [], generation: 0).name().fileName
    #expect(files == ["\(OneTrack.file.name)/1.mp4", "\(OneTrack.file.name)/2.mp4", key])
    #expect(source.asked.map(\.admitsToTracks) == [false] && slots.streams == before)
    source.segments = 2
    #expect(try admitted(by: prepare()) == ["\(OneTrack.file.name)/1.mp4", key])
  }

  @Test func aPreparedEpisodesLicenceHasOnlyTheKeysOfThePlan() throws {
    let variants = [(3840, 2160), (1280, 720)].map {
      #"{"protection":"cenc","key_generation":1,"width":\#($0),"height":\#($1)}"#
    }
    try company.cql(
      "UPDATE marquee.encodes SET variants = '[\(variants.joined(separator: ","))]' WHERE video_id = 'e2'")
    try company.cql("UPDATE marquee.users SET subscription = 'basic' WHERE user_id = \(Company.id(1))")
    try play("e1")
    let name = try #require(try admitted(by: prepare()).last.flatMap { KeyName(fileName: $0) })
    #expect(name.tiers == [.upTo720])
  }

  @Test func movingTheResumePositionOpensNoOtherSegments() throws {
    try play("e1")
    try stop("e2", atMilliseconds: 60_000)
    let answer = try prepare()
    #expect(try answer.status == 200 && admitted(by: answer).isEmpty)
  }

  @Test func onlyADeviceThatPlaysTheSeriesMayPrepare() throws {
    #expect(try prepare().status == 409)
    try play("film")
    #expect(try prepare().status == 409 && prepare("film").status == 409)
    try play("e1")
    #expect(try prepare().status == 200)
    slots.streams[0].sessionID = UUID(high: 9, low: 9)
    #expect(try prepare().status == 409)
  }

  @Test func preparingChecksTheEpisodesRights() throws {
    try play("e1")
    try company.license("e2", "territories = {'DE'}")
    #expect(try prepare().status == 403)
  }
}

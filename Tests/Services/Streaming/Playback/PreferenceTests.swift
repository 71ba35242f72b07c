// Preferences: their routes, and the tracks that they select.

import Base
import Crypto
import HTTP
import Media
import TestCompany
import TestStore
import TestWeb
import TestWorld
import Testing
import Titles
import Web

@testable import Playback

private final class NoNodes: MediaDirectory {
  func members() -> [MediaNode] { [] }
}

@Suite struct PreferenceTests {
  private let company: Company

  init() throws {
    func json(_ tracks: [String]) -> String {
      let items = tracks.map { track -> String in
        let words = track.split(separator: " ")
        return #"{"language":"\#(words[0])","kind":"\#(words[1])","format":"\#(words[2])","#
          + #""is_default":\#(track == "en main stereo")}"#
      }
      return "[\(items.joined(separator: ","))]"
    }
    let audio = json([
      "de main stereo", "en main stereo", "en main 5.1", "en description stereo", "fr commentary stereo",
      "ja original stereo",
    ])
    let subtitles = json(["de forced vtt", "en sdh vtt", "en full vtt", "pt-br full vtt", "pt-pt full vtt"])
    company = try Company()
    company.add(title: "film")
    try company.cql(
      "INSERT INTO marquee.encodes (video_id, dash_path, hls_path, holders, variants, audio_tracks, subtitle_tracks)"
        + #" VALUES ('film', 'd', 'h', {'here'}, '[{"bitrate":1,"resolution":"360p"}]', '\#(audio)', '\#(subtitles)')"#)
    serve()
  }

  @discardableResult
  private func serve() -> PlaybackService {
    let service = PlaybackService(
      session: company.session, company.loop, directory: NoNodes(),
      addresses: MediaAddresses(secrets: SecretRing(Site.secret), lifetimeSeconds: 600), shelf: company.shelf,
      titles: company)
    company.serve(service)
    return service
  }

  private func change(_ members: String) throws { #expect(try company.ask(.put, "preferences", members).status == 204) }

  private func manifest(channels: Int = 2) throws -> Manifest {
    let answer = try company.ask(
      .post, "playback/manifest", #""video_id":"film","device":{"type":"tv","max_channels":\#(channels)}"#)
    #expect(answer.status == 200)
    return Manifest(response: answer.json ?? .null)
  }

  private func selected(channels: Int = 2) throws -> String {
    let selection = try manifest(channels: channels).selection
    let tracks = [selection.audio, selection.subtitles].compactMap { $0 }
    return tracks.map { "\($0.language) \($0.kind ?? "") \($0.format)" }.joined(separator: ", ")
  }

  @Test(arguments: [
    (#""audio_language":"none""#, "en main stereo"), (#""audio_kind":"original""#, "ja original stereo"),
  ])
  func audioFollowsTheAccountsLanguageUntilTheViewerChooses(members: String, expected: String) throws {
    try company.cql("INSERT INTO marquee.account_details (user_id, language) VALUES (\(Company.id(1)), 'de-CH')")
    #expect(try selected() == "de main stereo, de forced vtt")
    try change(members)
    #expect(try selected() == expected)
  }

  @Test(arguments: [
    (#""audio_language":"none","subtitle_language":"none""#, "en main stereo"),
    (#""audio_language":"de-AT""#, "de main stereo, de forced vtt"),
    (#""audio_language":"de","audio_kind":"description","subtitle_language":"en""#, "de main stereo, en full vtt"),
    (#""audio_language":"it","audio_kind":"description""#, "en description stereo"),
    (#""audio_language":"fr","subtitle_language":"de""#, "en main stereo"),
    (#""audio_language":"fr","audio_kind":"commentary""#, "fr commentary stereo"),
    (#""audio_kind":"original","subtitle_language":"pt-PT""#, "ja original stereo, pt-pt full vtt"),
    (#""subtitle_language":"en","subtitle_kind":"sdh""#, "en main stereo, en sdh vtt"),
    (#""subtitle_language":"pt","subtitle_kind":"sdh""#, "en main stereo, pt-br full vtt"),
  ])
  func selectsTheNearestTracks(members: String, expected: String) throws {
    try change(members)
    #expect(try selected() == expected)
  }

  @Test func surroundNeedsTheDeviceAndTheLanguage() throws {
    #expect(try selected(channels: 6) == "en main 5.1")
    try change(#""audio_language":"de","subtitle_language":"en","subtitle_kind":"sdh""#)
    #expect(try selected(channels: 6) == "de main stereo, en sdh vtt")
    #expect(try manifest().urls.hls.hasSuffix("?channels=2&audio=de&subtitles=en.sdh"))
  }

  @Test func neitherAChangeNorAFallbackForgetsAnother() throws {
    try change(#""audio_language":"it""#)
    try change(#""autoplay":false"#)
    let expected = Preferences(audioLanguage: "it", autoplay: false)
    #expect(try manifest().preferences == expected)
    #expect(try company.ask(.get, "preferences").json == expected.json)
    try company.add(person: 2, level: "kids")
    #expect(try company.ask(.put, "preferences", #""autoplay":true"#, as: 2).status == 204)
    #expect(try manifest().preferences == expected)
  }

  @Test(arguments: ["audio_language", "subtitle_language", "subtitle_kind", "subtitle_size", "autoplay", "volume"])
  func refusesABadValue(name: String) throws {
    let answer = try company.ask(.put, "preferences", #""\#(name)":"en&<b>""#)
    #expect(answer.status == 400)
    #expect(answer.json?["pointer"]?.string == "/\(name)")
  }

  @Test func areExportedAndErased() throws {
    let service = serve()
    let id = Company.id(1)
    try change(#""subtitle_size":"large""#)
    let person = Person(userID: id, profileIDs: [id])
    let data = JSON.object(try company.loop.run { try await service.data(about: person, before: .max) })
    #expect(data["preferences"]?["\(id)"]?.text == #"{"subtitle_size":"large"}"#)
    try company.loop.run { try await service.forget(profile: id) }
    // A change that was already on its way.
    try change(#""autoplay":false"#)
    #expect(company.bed.rows("SELECT profile_id FROM marquee.profile_preferences").isEmpty)
  }
}

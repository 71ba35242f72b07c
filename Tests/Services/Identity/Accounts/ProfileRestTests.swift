// A profile with a PIN locks again after half an hour without playback.

import Base
import TestWeb
import Testing
import Web

@Suite struct ProfileRestTests {
  private let bed: AccountBed
  private let profile: String
  private var device: SiteAnswer

  init() throws {
    let routes = [("browse", ProfileLookup.alone), ("report", .remembered)].map { name, lookup in
      Route(
        .get, "/\(name)", access: .profile, lookup: lookup, operation: name, summary: "",
        query: [RouteField("profile_id", .string)], answers: [(204, ""), (403, "")]
      ) { _ in WebResponse(204) }
    }
    bed = try AccountBed(with: routes)
    device = try bed.signUp()
    profile = try bed.ask(.get, "/api/v1/profiles", as: device).json?["profiles"]?[0]?["profile_id"]?.string ?? ""
    let pin = #"{"pin":"1234","password":"analytical engine"}"#
    _ = try bed.ask(.put, "/api/v1/profiles/\(profile)/pin", as: device, json: pin)
    try unlock()
  }

  private mutating func unlock() throws {
    _ = try bed.ask(.post, "/api/v1/profiles/\(profile)/unlock", as: device, json: #"{"pin":"1234"}"#)
    try refresh(afterMinutes: 0)
  }

  private mutating func refresh(afterMinutes minutes: Int) throws {
    bed.pass(.seconds(60 * minutes))
    device = try bed.refresh(device)
  }

  private func problems() throws -> [String?] {
    try ["browse", "report"].map { try bed.ask(.get, "/\($0)?profile_id=\(profile)", as: device).problem }
  }

  @Test mutating func refreshingKeepsNothingOpenAndAFilmGoesOn() throws {
    for _ in 0..<7 { try refresh(afterMinutes: 4) }
    #expect(try problems() == [nil, nil])
    try refresh(afterMinutes: 4)
    #expect(try problems() == ["pin", nil])
    _ = try bed.play("film", on: device)
    try refresh(afterMinutes: 1)
    #expect(try problems() == ["pin", nil])
    try unlock()
    #expect(try problems() == [nil, nil])
  }

  @Test(arguments: [true, false])
  mutating func onlyItsOwnPlaybackKeepsItOpen(isOwn: Bool) throws {
    let lockID = bed.bed.rows("SELECT lock_id FROM marquee.profile_locks").first.flatMap(UUID.init)
    let stream = try bed.play("film", on: device, lockID: isOwn ? lockID : nil)
    for _ in 0..<20 {
      try refresh(afterMinutes: 4)
      #expect(try bed.ask(.put, "/api/v1/streams/\(stream)", as: device).status == 200)
    }
    #expect(try problems() == [isOwn ? nil : "pin", nil])
    try refresh(afterMinutes: 31)
    #expect(try problems() == ["pin", nil])
  }

  @Test(arguments: [false, true])
  mutating func anAppMayLockItAtOnce(keepsPlaying: Bool) throws {
    _ = try bed.ask(.delete, "/api/v1/profiles/\(profile)/unlock?keep_playing=\(keepsPlaying)", as: device)
    try refresh(afterMinutes: 0)
    #expect(try problems() == ["pin", keepsPlaying ? nil : "pin"])
  }
}

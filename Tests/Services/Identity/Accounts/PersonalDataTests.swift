// The services do their parts of an export and of a profile's removal side by side.

import Base
import TestWeb
import Testing
import Web
import World

@testable import Accounts

private final class Overlap {
  var running = 0
  var most = 0
}

private final class SlowService: Service {
  let routes: [Route] = []
  var fails = false
  private(set) var forgotten: [UUID] = []
  private let number: Int
  private let overlap: Overlap
  private let bed: AccountBed

  init(number: Int, _ overlap: Overlap, _ bed: AccountBed) {
    self.number = number
    self.overlap = overlap
    self.bed = bed
  }

  func data(about person: Person, before milliseconds: Int64) async throws -> [JSON.Member] {
    try await work()
    return [JSON.Member("part\(number)", .integer(Int64(person.profileIDs.count)))]
  }

  func forget(profile profileID: UUID) async throws {
    try await work()
    forgotten.append(profileID)
  }

  private func work() async throws {
    overlap.running += 1
    defer { overlap.running -= 1 }
    overlap.most = max(overlap.most, overlap.running)
    try await bed.site.loop.world.workers.run {}
    if fails { throw Problem.busy("It is a test.") }
  }
}

@Suite struct PersonalDataTests {
  private let bed: AccountBed
  private let device: SiteAnswer
  private let overlap: Overlap
  private let services: [SlowService]

  init() throws {
    let bed = try AccountBed()
    let overlap = Overlap()
    self.bed = bed
    self.overlap = overlap
    device = try bed.signUp()
    services = (0..<12).map { SlowService(number: $0, overlap, bed) }
    bed.others.all = services
  }

  private func addProfile() throws -> String {
    let answer = try bed.ask(.post, "/api/v1/profiles", as: device, json: #"{"name":"B"}"#)
    return "/api/v1/profiles/\(try #require(answer.json?["profile_id"]?.string))"
  }

  @Test func anExportAsksTheServicesTogether() throws {
    let data = try bed.ask(.get, "/api/v1/account/data", as: device).json
    #expect(services.indices.allSatisfy { data?["part\($0)"]?.integer == 1 })
    #expect(overlap.most == PersonalData.maxServicesAtOnce)
  }

  @Test func aRemovalAsksTheServicesTogether() throws {
    #expect(try bed.ask(.delete, addProfile(), as: device).status == 204)
    #expect(services.allSatisfy { $0.forgotten.count == 1 })
    #expect(overlap.most == PersonalData.maxServicesAtOnce)
  }

  @Test func anInterruptedRemovalIsExportedAndCanBeRepeated() throws {
    let profile = try addProfile()
    services[3].fails = true
    #expect(try bed.ask(.delete, profile, as: device).status == 503)
    #expect(try bed.ask(.get, "/api/v1/account/data", as: device).status == 503)
    #expect(overlap.running == 0)
    services[3].fails = false
    #expect(try bed.ask(.get, "/api/v1/account/data", as: device).json?["part3"]?.integer == 2)
    #expect(try bed.ask(.delete, profile, as: device).status == 204)
    #expect(services.allSatisfy { !$0.forgotten.isEmpty })
    #expect(try bed.ask(.get, "/api/v1/account/data", as: device).json?["part3"]?.integer == 1)
  }
}

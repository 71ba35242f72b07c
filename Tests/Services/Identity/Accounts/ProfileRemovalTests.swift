// Who may delete a profile.

import Base
import TestWeb
import Testing

@testable import Accounts

@Suite struct ProfileRemovalTests {
  private static let password = #"{"password":"analytical engine"}"#

  @Test(arguments: ["kids", "teen", "pin"]) func aFamilyNeedsThePassword(protection: String) throws {
    let bed = try AccountBed()
    let device = try bed.signUp()
    func add(_ level: String) throws -> String {
      let json = #"{"name":"A","maturity_level":"\#(level)"}"#
      let id = try bed.ask(.post, "/api/v1/profiles", as: device, json: json).json?["profile_id"]?.string
      return "/api/v1/profiles/\(try #require(id))"
    }
    #expect(try bed.ask(.delete, add("adult"), as: device).status == 204)
    let parent = try add("adult")
    let other = try add(protection == "pin" ? "adult" : protection)
    if protection == "pin" {
      let json = #"{"pin":"1234","password":"analytical engine"}"#
      #expect(try bed.ask(.put, other + "/pin", as: device, json: json).status == 204)
    }
    #expect(try bed.ask(.delete, parent, as: device).problem == "password")
    #expect(try bed.ask(.delete, parent, as: device, json: #"{"password":"wrong"}"#).problem == "password")
    #expect(try bed.ask(.delete, other, as: device).status == 403)
    #expect(bed.bed.rows("SELECT name FROM marquee.profiles").count == 3)
    #expect(try bed.ask(.delete, parent, as: device, json: Self.password).status == 204)
    #expect(bed.bed.rows("SELECT name FROM marquee.profiles").count == 2)
  }
}

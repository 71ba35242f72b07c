// A home page over 300 films of three kinds, and viewers who use it through the API.

import Base
import Branding
import Recommend
import TestCompany
import TestWeb
import TestWorld
import Testing
import Titles
import Viewers
import Web

@testable import Home

final class Household {
  static let genres = ["Animation", "Thriller", "Western"]

  let company: Company
  private(set) lazy var service = node()
  private var recommender: (version: Int64, recommender: Recommender)?

  /// Films f0 to f299, the first the most popular and the oldest. They take turns in the genres.
  init() throws {
    company = try Company()
    for number in 0..<300 {
      add("f\(number)", genre: number % 3) {
        $0.popularity = 1000 - Int64(number)
        $0.year = 1725 + Int64(number)
      }
    }
    _ = service
  }

  /// From now on this one answers.
  func node() -> HomeService {
    let made = HomeService(session: company.session, shelf: company.shelf, world: company.loop.world, brand: Brand()) {
      [weak self] in self?.recommender
    }
    company.serve(made)
    company.pass(seconds: 1)
    return made
  }

  func add(_ id: String, genre: Int, _ change: (inout Title) -> Void = { _ in }) {
    company.add(title: id) {
      $0.genres = [Self.genres[genre]]
      change(&$0)
    }
    company.shelf.set(rights: nil, isEncoded: true, of: id)
  }

  /// Each list is what 40 profiles have watched, in its order.
  func learn(_ lists: [String]...) {
    var viewings = Viewings()
    for number in 0..<40 * lists.count {
      for (turn, id) in lists[number / 40].enumerated() {
        viewings.add(profile: Company.id(1000 + number), title: id, seconds: UInt32(1 + turn))
      }
    }
    recommender = ((recommender?.version ?? 0) + 1, Recommender(viewings))
    company.pass(seconds: 1)
  }

  func watch(_ ids: String..., as person: Int = 1) throws {
    for id in ids {
      company.pass(seconds: 1)
      try write("viewing_history", id, "completed, watched_at", "true, \(company.now)", as: person)
      try write("bookmarks", id, "completed, updated_at", "true, \(company.now)", as: person)
    }
  }

  /// As the services that own these tables do.
  func write(_ table: String, _ id: String, _ columns: String, _ values: String, as person: Int = 1) throws {
    let profile = Company.id(person)
    try company.cql(
      "INSERT INTO marquee.\(table) (profile_id, video_id, \(columns)) VALUES (\(profile), '\(id)', \(values))")
    try company.cql(
      "UPDATE marquee.profile_epochs SET epoch = \(company.now) WHERE profile_id = \(profile) AND writer = 1")
  }

  func page(as person: Int = 1) throws -> JSON { try #require(try company.ask(.get, "home", as: person).json) }

  func row(_ id: String, as person: Int = 1) throws -> [String] {
    try page(as: person)["rows"]?.array?.first { $0["id"]?.string == id }?.texts("videos") ?? []
  }

  @discardableResult
  func report(_ ids: [String], in row: String = "for_you", opened: [String] = []) throws -> SiteAnswer {
    let cards = ids.enumerated().map { #"{"video_id":"\#($1)","row":"\#(row)","position":\#($0 + 1)}"# }
    company.pass(seconds: 1)
    return try company.ask(
      .post, "home/impressions", #""shown":[\#(cards.joined(separator: ","))],"opened":\#(opened)"#)
  }

  /// As the manifest's route tells it.
  func start(_ id: String, from row: String, as person: Int = 1) throws {
    if !hasStarter { company.serve(Starter(home: service)) }
    hasStarter = true
    try #require(try company.ask(.post, "starts/\(id)/\(row)", as: person).status == 204)
    company.loop.drain()
  }
  private var hasStarter = false
}

private final class Starter: Service {
  let home: HomeService

  init(home: HomeService) { self.home = home }

  var routes: [Route] {
    let route = Route(
      .post, "/api/v1/starts/{id}/{row}", access: .profile, lookup: .withEpoch, operation: "start", summary: "",
      query: [Profile.field], answers: [(204, "")]
    ) { [home] request in
      home.count(
        startOf: request.parameters["id"] ?? "", from: PlayOrigin(row: request.parameters["row"] ?? ""), request)
      return WebResponse(204)
    }
    return home.routes + [route]
  }
}

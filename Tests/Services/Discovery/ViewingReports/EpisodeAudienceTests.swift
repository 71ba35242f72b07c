// A year of a weekly series, watched through the API, against a count that knows only what each viewer did.

import Base
import TestCompany
import TestWeb
import TestWorld
import Testing
import Web

@testable import ViewingReports

@Suite struct EpisodeAudienceTests {
  private static let weeks = 52
  private static let people = 9
  private static let length: Int64 = 600_000

  private let bed: ViewingBed

  init() throws {
    bed = try ViewingBed()
    let episodes = (0..<Self.weeks).map {
      #"{"season_number":\#(1 + $0 / 13),"episode_number":\#(1 + $0 % 13),"episode_id":"w\#($0)","title":"=W"}"#
    }
    for week in 0..<Self.weeks {
      bed.cql(
        "INSERT INTO marquee.encodes (video_id, dash_path, duration_ms) VALUES ('w\(week)', 'a.mpd', \(Self.length))")
    }
    try bed.put("weekly", #""title":"Weekly","type":"series","episodes":[\#(episodes.joined(separator: ","))]"#)
    // These nodes notice encodes that were written by CQL only when they start.
    for _ in bed.hosts {
      try bed.killNode()
      _ = try bed.edit(.get, "weekly")
    }
    for host in bed.hosts { host.jobRunner.stop() }
  }

  private func answer(_ query: String) throws -> SiteAnswer {
    let admin = Site(RouteTable(bed.services[0].routes), loop: bed.loop)
    return try admin.ask(.get, "/reports/episodes?\(query)", token: admin.token(scopes: ["operations"]), json: "")
  }

  /// - Returns: by episode and person, the furthest percentage.
  private func watchAYear() throws -> [[Int: Int]] {
    var random = SeededGenerator(seed: 52)
    var furthest = [[Int: Int]](repeating: [:], count: Self.weeks)
    for week in 0..<Self.weeks {
      for day in 1...3 {
        bed.go(toDay: Int64(7 * week + day), hour: 20)
        for person in 0..<Self.people where random.below(100) < 55 - week / 2 {
          // Some go back to an earlier episode.
          let episode = random.oneIn(4) ? random.below(week + 1) : week
          let percent = random.oneIn(2) ? 100 : 1 + random.below(90)
          let members =
            #""video_id":"weekly","episode_id":"w\#(episode)","position_ms":\#(Self.length * Int64(percent) / 100 + 7)"#
          let answer = try bed.ask(.put, "position", members + #","completed":\#(percent == 100)"#, as: person)
          try #require(answer.status < 300, "\(answer.text)")
          furthest[episode][person] = max(percent, furthest[episode][person] ?? 0)
        }
      }
    }
    return furthest
  }

  @Test func aYearsAudiencesEqualASeparateCount() throws {
    let furthest = try watchAYear()
    let report = EpisodeReport(response: try #require(try answer("series=weekly").json))
    try #require(report.episodes.count == Self.weeks)
    for (week, episode) in report.episodes.enumerated() {
      let percents = furthest[week].values
      let next = week + 1 < Self.weeks ? furthest[week + 1] : [:]
      #expect(episode.viewers == percents.count && episode.completions == percents.count { $0 == 100 }, "\(week)")
      #expect(episode.continued == furthest[week].keys.count { next[$0] != nil }, "\(week)")
      #expect(episode.left == (0..<20).map { step in percents.count { $0 / 5 == step } }, "\(week)")
    }
    #expect(report.episodes.map(\.viewers).reduce(0, +) > 300 && report.series.map(\.viewers) == [Self.people])
    let lines = try answer("series=weekly&format=csv").text.split(whereSeparator: \.isNewline)
    #expect(lines.count == Self.weeks + 1 && lines[0].hasSuffix("left_at_95_to_100_percent"))
    #expect(lines[1].contains("'=W"))
    #expect(try answer("series=alder").status == 404)
  }
}

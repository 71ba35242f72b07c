// What a report of many hours reads.

import TestCompany
import Testing

@testable import Events

@Suite struct QualityReadTests {
  private let bed: CountingBed

  init() throws { bed = try CountingBed(nodes: 1) }

  private func store(hoursAgo: some Sequence<Int64>) throws {
    for ago in hoursAgo {
      let hour = (Hour(atMilliseconds: bed.now) - ago).number * Hour.milliseconds
      try bed.company.cql(
        "INSERT INTO marquee.playback_quality (hour, video_id, region, device, starts)"
          + " VALUES (\(hour), 'a', 'GB', 'web', 1)")
    }
  }

  private func report(hours: Int64) throws -> (starts: Int64, partitions: Int) {
    let quality = bed.nodes[0].quality
    _ = bed.takeOperations()
    let sums = try bed.company.loop.run { try await quality.sums(by: "device", hours: hours, of: nil) }
    return (sums["web"]?[.starts] ?? 0, bed.takeOperations().reads.count { $0.key.table == "playback_quality" })
  }

  @Test func emptyHoursAreNotRead() throws {
    #expect(try report(hours: 744) == (0, 1))
    try store(hoursAgo: [0, 5, 742, 744])
    #expect(try report(hours: 744) == (3, 4))
  }

  @Test func aFullTableIsReadHourByHour() throws {
    try store(hoursAgo: Array(0..<10) + Array(100..<160))
    #expect(try report(hours: 50) == (10, 50))
    #expect(try report(hours: 101) == (11, 101))
  }
}

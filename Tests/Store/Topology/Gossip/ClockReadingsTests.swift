import Base
import Gossip
import Testing
import World

@Suite struct ClockReadingsTests {
  private static let hour: Int64 = 3_600_000_000
  private static let bound: Int64 = 2_000_000
  private let start = Instant(nanoseconds: 0)

  /// Readings of other nodes, whose clocks are so far ahead.
  private func readings(_ skews: [Int64], roundTrip: Duration = .zero) -> ClockReadings {
    var clocks = ClockReadings()
    for (index, skew) in skews.enumerated() {
      clocks.heard(skew, from: UUID(high: 0, low: UInt64(index)), asked: start, now: start + roundTrip)
    }
    return clocks
  }

  @Test func mostAreRight() {
    #expect(!readings([]).isWrong(Self.hour, by: Self.bound, now: start))
    #expect(!readings([0, Self.hour]).isWrong(0, by: Self.bound, now: start))
    for own in [Self.hour, -Self.hour] {
      #expect(readings([0, 0]).isWrong(own, by: Self.bound, now: start))
      #expect(readings([0, 0]).skew(of: nil, own: own, now: start) == own)
    }
    #expect(readings([Self.hour]).isWrong(0, by: Self.bound, now: start), "one against one")
  }

  @Test func whoIsAwayBearsOutAndDoesNotAccuse() {
    let later = start + .seconds(60)
    #expect(!readings([0, 0]).isWrong(Self.hour, by: Self.bound, now: later))
    var clocks = readings([0])
    clocks.heard(Self.hour, from: UUID(high: 1, low: 0), asked: later, now: later)
    #expect(!clocks.isWrong(0, by: Self.bound, now: later))
  }

  @Test func aSlowAnswerIsNoSkew() {
    for roundTrip in [Duration.milliseconds(900), .seconds(30)] {
      #expect(!readings([0, 0], roundTrip: roundTrip).isWrong(0, by: 100, now: start + roundTrip))
    }
  }

  @Test func aCorrectedClockIsNeverAhead() {
    // They may have read their clocks at the last moment.
    let clocks = readings([100_000, 100_000], roundTrip: .milliseconds(100))
    #expect(clocks.correction(of: Self.hour, now: start + .milliseconds(100)) == Self.hour)
  }

  @Test func noClockOverflows() {
    #expect(readings([.min, .max], roundTrip: .seconds(1)).isWrong(0, by: Self.bound, now: start))
    #expect(readings([.min, .max]).skew(of: UUID(high: 0, low: 0), own: 0, now: start) != nil)
  }

  @Test func timestampsWaitForASmallStepBackAndFollowALargeOne() {
    var timestamps = Timestamps(judge: { nil })
    #expect(timestamps.next(at: Self.hour) == Self.hour)
    #expect(timestamps.next(at: Self.hour - 3_000_000) == Self.hour + 1)
    #expect(timestamps.next(at: 1_000) == 1_000)
    #expect(timestamps.next(at: 1_000) == 1_001)
  }
}

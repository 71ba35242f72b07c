// How many accounts have tried to play, and how many of them met a failure or a stall, for each five minutes.
//
// Alerts count accounts, not attempts, so that one account cannot raise one. Each set keeps only its smallest numbers,
// from which its size is estimated (Bar-Yossef et al., "Counting Distinct Elements in a Data Stream", 2002).

import Base
import Titles

struct RecentAccounts: Equatable, Sendable {
  enum Group: String, CaseIterable, Sendable {
    case measured, playing, rebuffered
    case failedToStart = "failed_to_start"
    case failedLater = "failed_later"

    fileprivate func has(_ counts: AttemptCounts) -> Bool {
      switch self {
      case .measured: counts.measured > 0
      case .playing: counts.plays > 0
      case .rebuffered: counts[.rebuffers] > 0
      case .failedToStart: counts[.failedToStart] > 0
      case .failedLater: counts[.failedLater] > 0
      }
    }
  }

  private struct Key: Hashable, Comparable {
    /// Since 1970.
    let slot: Int
    let group: Int

    static func < (a: Self, b: Self) -> Bool { (a.slot, a.group) < (b.slot, b.group) }
  }

  private static let slotMilliseconds: Int64 = 300_000
  /// Up to so many accounts the count is exact. Beyond that, its standard error is 9%.
  private static let maxKept = 128
  private static let numbers = 1 << 31

  /// Each in ascending order.
  private var sets: [Key: [Int]] = [:]

  mutating func add(_ counts: AttemptCounts, of account: Int, atMilliseconds time: Int64) {
    // Imported accounts may have IDs that are not random.
    let number = Int((UInt64(truncatingIfNeeded: account) &* 0x9E37_79B9_7F4A_7C15) >> 33)
    for (index, group) in Group.allCases.enumerated() where group.has(counts) {
      Self.insert(number, into: &sets[Key(slot: Int(time / Self.slotMilliseconds), group: index), default: []])
    }
  }

  mutating func add(_ other: RecentAccounts) {
    for (key, numbers) in other.sets { for number in numbers { Self.insert(number, into: &sets[key, default: []]) } }
  }

  /// Among the attempts that began in the five minutes that have this time, or later.
  func count(of group: Group, sinceMilliseconds time: Int64) -> Int {
    var all: [Int] = []
    for (key, numbers) in sets where Group.allCases[key.group] == group && key.slot >= time / Self.slotMilliseconds {
      for number in numbers { Self.insert(number, into: &all) }
    }
    return all.count < Self.maxKept ? all.count : (Self.maxKept - 1) * Self.numbers / all[Self.maxKept - 1]
  }

  private static func insert(_ number: Int, into set: inout [Int]) {
    if set.count == maxKept, number > set[maxKept - 1] { return }
    let index = set.firstIndex { $0 >= number } ?? set.count
    if index < set.count, set[index] == number { return }
    set.insert(number, at: index)
    if set.count > maxKept { set.removeLast() }
  }
}

extension RecentAccounts: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    writer.list(sets.sorted { $0.key < $1.key }) { writer, set in
      writer.count(set.key.slot)
      writer.count(set.key.group)
      writer.list(set.value) { $0.count($1) }
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    for _ in 0..<(try reader.number()) {
      let key = Key(slot: try reader.number(), group: try reader.count(max: Group.allCases.count - 1))
      for _ in 0..<(try reader.count(max: Self.maxKept)) {
        Self.insert(try reader.count(max: Self.numbers - 1), into: &sets[key, default: []])
      }
    }
  }
}

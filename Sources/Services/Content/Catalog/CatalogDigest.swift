// A digest of a node's copy of the catalogue. Equal copies have equal digests on all nodes.

import Base
import Codec
import Sessions
import Titles
import Web

struct CatalogDigest {
  static let table = ServiceTable(
    "marquee.catalog_digest",
    "Row 0 is from the last node that reread the whole catalogue: a copy with that digest is up to date. Row 1 says"
      + " when the last such sweep began.",
    "(id INT PRIMARY KEY, digest BIGINT, began_at TIMESTAMP)")

  /// By the titles' numbers on the shelf; 0 where there is no title.
  private var titles: [UInt64] = []

  mutating func set(_ title: Title?, number: Int) {
    if number >= titles.count { titles += repeatElement(0, count: number + 1 - titles.count) }
    titles[number] = title.map { XXH3.hash($0.storedJSON.utf8) } ?? 0
  }

  func value(with shelf: Shelf) -> Int64 {
    var sum = titles.reduce(0, &+)
    var writer = ByteWriter()
    for slot in shelf.slots where slot.isEncoded || slot.rights != nil {
      writer.removeAll()
      writer.lengthPrefixed(slot.id)
      writer.flag(slot.isEncoded)
      writer.int64(slot.durationMilliseconds ?? -1)
      writer.int64(slot.rights?.takeDown?.atMilliseconds ?? -1)
      writer.list(slot.rights?.windows ?? []) { writer, window in
        writer.uuid(window.id)
        writer.flag(window.isBlackout)
        for names in [window.territories, window.plans] { writer.list(names.sorted()) { $0.lengthPrefixed($1) } }
        for time in [window.startsAt, window.endsAt] { writer.int64(time ?? .min) }
      }
      sum &+= XXH3.hash(writer.bytes)
    }
    return Int64(bitPattern: sum)
  }
}

/// A sweep as other nodes see it.
struct SweepRecord {
  var beganMilliseconds: Int64
  /// Nil until it has ended.
  var digest: Int64?

  func publish(in session: AvailableSession) async throws {
    _ = try await session.execute(
      "INSERT INTO marquee.catalog_digest (id, digest, began_at) VALUES (?, ?, ?)",
      [digest == nil ? 1 : 0, digest.map { .int($0) } ?? .unset, .timestamp(beganMilliseconds)])
  }

  /// The last sweep that has ended, and the last that has begun.
  static func latest(in session: AvailableSession) async throws -> [SweepRecord] {
    let rows = try await session.sharing(maxAge: .milliseconds(500)).execute(
      "SELECT digest, began_at FROM marquee.catalog_digest WHERE id IN (0, 1)")
    return try rows.map {
      SweepRecord(beganMilliseconds: try $0.required("began_at"), digest: try $0.optional("digest"))
    }
  }
}

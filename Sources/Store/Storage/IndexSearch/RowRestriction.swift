// The rows to which a vector search is restricted: a range of tokens, and a set of fingerprints.

import Base
import Data

struct RowRestriction: Sendable {
  private let tokens: TokenRange
  /// A hash table with linear probing, in which 0 marks a free slot. `Set` hashes too slowly for a scan.
  private var slots: [UInt32] = []
  private var shift: UInt32 = 0

  /// Nil if the lookup wants all rows.
  init?(_ lookup: IndexLookup) {
    guard lookup.tokens != .all || lookup.fingerprints != nil else { return nil }
    tokens = lookup.tokens
    guard let fingerprints = lookup.fingerprints else { return }
    let bits = Int.bitWidth - max(256, 3 * fingerprints.count).leadingZeroBitCount
    slots = [UInt32](repeating: 0, count: 1 << bits)
    shift = UInt32(32 - bits)
    for fingerprint in fingerprints { slots[slot(of: fingerprint)] = max(1, fingerprint) }
  }

  var byteCount: Int { slots.count * MemoryLayout<UInt32>.stride }

  func allows(_ row: RowFingerprint) -> Bool {
    guard tokens.contains(row.token) else { return false }
    if slots.isEmpty || slots[slot(of: row.value)] != 0 { return true }
    return row.ofPartition != row.value && slots[slot(of: row.ofPartition)] != 0
  }

  /// The slot that has the fingerprint, or else the free one where it belongs.
  private func slot(of fingerprint: UInt32) -> Int {
    let stored = max(1, fingerprint)
    var slot = Int((stored &* 0x9E37_79B1) >> shift)
    while slots[slot] != 0, slots[slot] != stored { slot = (slot + 1) & (slots.count - 1) }
    return slot
  }
}

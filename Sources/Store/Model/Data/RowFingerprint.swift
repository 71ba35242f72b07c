// A hash of a row's position, by which a vector search is restricted to the rows that a filter has found.
// Rows may share a fingerprint, which does no harm: every row is still read and checked.

import Base

public struct RowFingerprint: Sendable {
  public let token: Token
  /// The row's hash; the same as `ofPartition` if the position has no clustering.
  public let value: UInt32

  /// - Parameter position: as `IndexKey` encodes it.
  public init(position: ArraySlice<UInt8>) {
    token = IndexKey.token(at: position) ?? 0
    let clustering = position.dropFirst(IndexKey.partition(of: position)?.count ?? position.count)
    // FNV-1a, because all nodes must agree.
    value = clustering.reduce(UInt32(truncatingIfNeeded: token)) { ($0 ^ UInt32($1)) &* 16_777_619 }
  }

  public var ofPartition: UInt32 { UInt32(truncatingIfNeeded: token) }
}

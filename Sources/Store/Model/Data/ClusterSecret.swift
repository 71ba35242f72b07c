// The section of the cluster metadata that lets any node verify what another has signed, such as a paging state.

import Base

public struct ClusterSecret: Equatable, Sendable {
  static let maxBytes = 64

  /// Random, and never sent to a client. Empty until the first change, and fixed from then on.
  public private(set) var bytes: [UInt8] = []

  /// Takes the bytes unless there is a secret already.
  mutating func setOnce(_ candidate: [UInt8]) {
    guard bytes.isEmpty else { return }
    precondition(candidate.count <= Self.maxBytes, "a secret of \(candidate.count) bytes")
    bytes = candidate
  }
}

extension ClusterSecret {
  func encode(to writer: inout ByteWriter) { writer.lengthPrefixed(bytes) }

  init(from reader: inout ByteReader) throws(DecodeError) { bytes = try reader.lengthPrefixed(max: Self.maxBytes) }
}

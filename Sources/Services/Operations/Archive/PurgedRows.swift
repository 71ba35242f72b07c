// Finds the restored rows that a later base backup lacks: they were deleted, and their tombstones purged. It walks both
// in token order, so it holds only the chunks of one partition.

import Base
import Data

/// Loop-bound.
public struct PurgedRows {
  /// Reads a page of the restored table.
  public typealias Reader = (TokenRange, _ after: ReadCursor?) async throws -> ReadResponse?

  let target: BackupTarget
  let chunks: [Manifest.Chunk]
  let restored: Reader

  func each(from first: Token, _ visit: (RowKey) -> Void) async throws {
    var rest = chunks[...]
    var loadedNames: [String] = []
    var loaded: Set<RowKey>? = []
    var cursor: ReadCursor?
    repeat {
      guard let page = try await restored(TokenRange(first: first, last: .max), cursor) else { return }
      for partition in page.partitions {
        rest = rest.drop { $0.tokens.last < partition.key.token }
        let names = rest.prefix { $0.tokens.first <= partition.key.token }.map(\.name)
        if names != loadedNames {
          loadedNames = names
          // A chunk that cannot be read proves nothing. The scan for later writes reports it.
          loaded = try? await rows(in: names)
        }
        for key in try Self.liveRows(of: partition) where loaded?.contains(key) == false { visit(key) }
      }
      cursor = page.hasMore ? page.end(isReversed: false) : nil
    } while cursor != nil
  }

  private static func liveRows(of partition: Partition) throws -> [RowKey] {
    try partition.entries.filter { try $0.kind == .row && $0.row().isLive(nowInSeconds: 0) }.map {
      RowKey($0, of: partition.key)
    }
  }

  private func rows(in names: [String]) async throws -> Set<RowKey> {
    var rows: Set<RowKey> = []
    for name in names {
      for partition in try await target.get(BackupTarget.key(ofChunk: name), RowChunk.partitions) {
        rows.formUnion(try Self.liveRows(of: partition))
      }
    }
    return rows
  }
}

// The erasure of an account, or the deletion of a profile. Backups cannot be rewritten, so a restore repeats it.

import Base
import Data

public struct Erasure: Hashable, Sendable {
  public enum Kind: String, Sendable { case account, profile }

  static let periodSeconds: Int64 = 86_400

  public let kind: Kind
  public let id: UUID
  /// When it began, since 1970.
  public let seconds: Int64

  public init(kind: Kind, id: UUID, seconds: Int64) {
    self.kind = kind
    self.id = id
    self.seconds = seconds
  }

  fileprivate init?(name: String) {
    let parts = name.split(separator: "-", maxSplits: 2)
    guard parts.count == 3, let seconds = Int64(seconds: parts[0]), let kind = Kind(rawValue: String(parts[1])),
      let id = UUID(parts[2])
    else { return nil }
    self.init(kind: kind, id: id, seconds: seconds)
  }

  var key: String {
    "erasures/\((seconds - seconds % Self.periodSeconds).padded)/\(seconds.padded)-\(kind.rawValue)-\(id)"
  }
}

extension PartitionKey {
  /// Whether one of its columns has one of these IDs.
  public func hasAny(of ids: Set<UUID>, in table: Table) -> Bool {
    guard !ids.isEmpty else { return false }
    let parts = (try? PartitionKeyCodec.decode(bytes, columns: table.partitionKey.count)) ?? []
    return parts.compactMap(UUID.init(bytes:)).contains(where: ids.contains)
  }
}

extension BaseName {
  /// An erasure that began earlier had ended when this backup began.
  var firstErasureSeconds: Int64 { beganSeconds - 3600 }
}

extension BackupTarget {
  /// The object's name says it all. It cannot be forged without the random ID, which an encrypted target hides.
  public func append(_ erasure: Erasure) async throws { try await store.put(erasure.key, []) }

  /// Those that may concern rows of this backup, the oldest first.
  public func erasures(after base: BaseName) async throws -> [Erasure] {
    var erasures: [Erasure] = []
    for folder in try await store.list("erasures") {
      guard let first = Int64(seconds: folder), first + Erasure.periodSeconds > base.firstErasureSeconds else {
        continue
      }
      for name in try await store.list("erasures/\(folder)") {
        guard let erasure = Erasure(name: name), erasure.seconds >= base.firstErasureSeconds else { continue }
        erasures.append(erasure)
      }
    }
    return erasures
  }
}

// What the store gives the backup service.

import Base

/// Requests between the nodes' backup services. It needs feature level 4. Loop-bound.
public protocol BackupLink: AnyObject {
  func serve(_ handler: @escaping ([UInt8]) async throws -> [UInt8])
  /// - Throws: if the node cannot be reached in time, or its handler throws.
  func ask(_ request: [UInt8], of hostID: UUID, within limit: Duration) async throws -> [UInt8]
}

/// Loop-bound.
public struct BackupSource {
  public let tables: StoredTables
  public let logs: any WriteLogs
  public let link: any BackupLink
  /// The contents of `cluster_secret_file`. Unlike the data directory, a clone usually has its own.
  public let internodeSecret: [UInt8]

  public init(tables: StoredTables, logs: any WriteLogs, link: any BackupLink, internodeSecret: [UInt8]) {
    self.tables = tables
    self.logs = logs
    self.link = link
    self.internodeSecret = internodeSecret
  }
}

// What services need for their part in a backup and in a restore.

import Base
import World

/// The files in a backup target. A name must always mean the same contents. Loop-bound.
public protocol FileArchive: AnyObject {
  /// Announces a title's files. The nodes share the work title by title.
  /// - Returns: false if the caller is to skip them.
  func begin(title: String) -> Bool
  /// Whether the file has been kept or added before.
  func includes(_ name: String) -> Bool
  /// Makes a file part of the backup, if the target has it already.
  /// - Returns: false if the caller has to `add` it now.
  func keep(_ name: String) async throws -> Bool
  func add(_ name: String, from file: any DiskFile) async throws
  /// Tells the operator of files that could not be read.
  func warn(_ text: String)
  /// - Parameter path: below the root of the node's disk.
  /// - Returns: false if the target lacks the file.
  func get(_ name: String, to path: String) async throws -> Bool
}

/// A text column of a table whose partition key is an account's ID.
public struct AccountColumn {
  public let table: ServiceTable
  public let name: String
  /// Selects the rows whose first clustering columns have these texts.
  public let clustering: [String]

  public init(_ name: String, of table: ServiceTable, clustering: [String] = []) {
    self.table = table
    self.name = name
    self.clustering = clustering
  }
}

/// What a backup has from after the restored second. Loop-bound.
public protocol LaterWrites {
  /// Visits each row whose column was written since then, once, with its newest value. It may include rows that were
  /// last written in the minute before. It does not see that a row was deleted.
  func eachValue(of column: AccountColumn, _ visit: (_ account: UUID, String) async throws -> Void) async throws
}

/// A restore of the whole cluster, once rows and files are back. Requests and background jobs still wait. Loop-bound.
public final class Restore {
  /// The cluster is as it was when this second began. Counted since 1970.
  public let seconds: Int64
  /// What the operator must know or do next.
  public var notes: [String] = []
  public let laterWrites: (any LaterWrites)?

  public init(seconds: Int64, laterWrites: (any LaterWrites)? = nil) {
    self.seconds = seconds
    self.laterWrites = laterWrites
  }
}

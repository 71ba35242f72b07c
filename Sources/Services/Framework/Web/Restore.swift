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

/// A restore of the whole cluster, once rows and files are back. Requests and background jobs still wait. Loop-bound.
public final class Restore {
  /// The cluster is as it was when this second began. Counted since 1970.
  public let seconds: Int64
  /// What the operator must know or do next.
  public var notes: [String] = []

  public init(seconds: Int64) { self.seconds = seconds }
}

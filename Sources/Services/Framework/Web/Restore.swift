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

/// A kind of change that a restore keeps, although it came after the restored second.
public enum RevocationKind: String, CaseIterable, APIValue, Sendable {
  case takeDowns = "take-downs"
  case staff
  case signOuts = "sign-outs"
  case passwords
  case roles
}

/// The later changes of one kind that a restore has found.
public struct Revocations: APIObject {
  public static let maxSubjects = 10_000
  public static var blank: Revocations { Revocations(kind: .takeDowns) }

  public var kind: RevocationKind
  public var isKept = true
  public var count = 0
  public var subjects: [String] = []

  public mutating func list(_ field: inout APIFields) {
    field("kind", &kind)
    field("is_kept", &isKept, "False if the request has undone this kind.")
    field("count", &count, "The titles, members of staff, accounts or CQL roles that were changed.")
    field("subjects", &subjects, "The first \(Self.maxSubjects) of them.")
  }
}

/// A restore of the whole cluster, once rows and files are back. Requests and background jobs still wait. Loop-bound.
public final class Restore {
  /// The cluster is as it was when this second began. Counted since 1970.
  public let seconds: Int64
  /// What the operator must know or do next.
  public var notes: [String] = []
  public let laterWrites: (any LaterWrites)?
  /// The kinds that the operator does not want kept.
  public let undone: Set<RevocationKind>
  /// Those whose erasure the later writes show. The restore erases them again, with those that the target lists.
  public var erasedAccounts: Set<UUID> = []
  private var found: [RevocationKind: Revocations] = [:]
  private var lastSubjects: [RevocationKind: String] = [:]

  public init(seconds: Int64, laterWrites: (any LaterWrites)? = nil, undone: Set<RevocationKind> = []) {
    self.seconds = seconds
    self.laterWrites = laterWrites
    self.undone = undone
  }

  public var revocations: [Revocations] { RevocationKind.allCases.compactMap { found[$0] } }

  /// Lists a later revocation for the operator. Several in a row with one subject count once.
  /// - Returns: whether the caller is to repeat it.
  public func keeps(_ kind: RevocationKind, of subject: String) -> Bool {
    let isKept = !undone.contains(kind)
    guard lastSubjects.updateValue(subject, forKey: kind) != subject else { return isKept }
    var list = found.removeValue(forKey: kind) ?? Revocations(kind: kind, isKept: isKept)
    list.count += 1
    if list.count <= Revocations.maxSubjects { list.subjects.append(subject) }
    found[kind] = list
    return isKept
  }
}

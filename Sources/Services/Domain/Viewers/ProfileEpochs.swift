// A profile's epoch changes after anything that its home page is made of, so one small read tells any node whether
// what it has cached is still true. Each writer has a cell of its own, so no clock hides another's change.

import Base
import Sessions
import Web
import World

public struct ProfileEpochs {
  public static let table = ServiceTable(
    "marquee.profile_epochs",
    "A number that changes with whatever a profile's home page is made of; a row for each writer.",
    """
    (profile_id UUID, writer BIGINT, epoch BIGINT, PRIMARY KEY ((profile_id), writer)) WITH default_time_to_live =
    86400
    """)

  private let session: AvailableSession
  private let entropy: any Entropy
  private let writer: Int64

  public init(session: AvailableSession, entropy: any Entropy) {
    self.session = session.acceptingOneReplica
    self.entropy = entropy
    writer = Int64(bitPattern: entropy.next())
  }

  /// To be called when the change is written.
  public func advance(_ profileID: UUID) async throws(QueryFailure) {
    _ = try await session.execute(
      "UPDATE marquee.profile_epochs SET epoch = ? WHERE profile_id = ? AND writer = ?",
      [.int(Int64(bitPattern: entropy.next())), .uuid(profileID), .int(writer)])
  }

  static func epoch(of profileID: UUID) -> TableRead<Int64> {
    TableRead("SELECT epoch FROM marquee.profile_epochs WHERE profile_id = ?", [.uuid(profileID)]) {
      rows throws(QueryFailure) in
      var epoch: Int64 = 0
      for row in rows { epoch ^= try row.optional("epoch") ?? 0 }
      return epoch
    }
  }

  /// By profile. Where a profile is on two pages, XOR combines its values.
  public static func all(maxRows: Int) -> TableRead<[UUID: Int64]> {
    TableRead("SELECT profile_id, epoch FROM marquee.profile_epochs LIMIT \(maxRows)") { rows throws(QueryFailure) in
      var epochs: [UUID: Int64] = [:]
      for row in rows { epochs[try row.required("profile_id"), default: 0] ^= try row.optional("epoch") ?? 0 }
      return epochs
    }
  }

  public static func delete(_ profileID: UUID) -> SimpleStatement {
    SimpleStatement("DELETE FROM marquee.profile_epochs WHERE profile_id = ?", [.uuid(profileID)])
  }
}

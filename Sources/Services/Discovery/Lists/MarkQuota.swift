// Enforces the limit on a profile's marked titles. Far below the limit, one count of its rows lets a node add several.
// Near the limit, each new row is preceded by a count.

import Base
import Sessions
import Titles
import Web
import World

/// Loop-bound.
final class MarkQuota {
  private struct Allowance {
    var marks: Int
    let until: Instant
  }

  private static let allowedMarks = 50
  private static let maxAge = Duration.seconds(600)
  /// Twenty nodes can use their allowances within this distance from the limit.
  private static let margin = 20 * allowedMarks

  private let session: AvailableSession
  /// About 2 MiB: the entries have one size.
  private var allowances = BoundedCache<UUID, Allowance>(capacity: 16_384)

  init(session: AvailableSession) { self.session = session }

  /// Whether the profile may mark one more title.
  func admitsMark(by profileID: UUID) async throws -> Bool {
    let now = session.clock.now
    if var allowance = allowances.get(profileID), allowance.marks > 0, now < allowance.until {
      allowance.marks -= 1
      allowances.set(profileID, allowance)
      return true
    }
    let count = try await session.read(Marks.count(of: profileID))
    if count < Marks.maxMarked - Self.margin {
      allowances.set(profileID, Allowance(marks: Self.allowedMarks - 1, until: now + Self.maxAge))
    }
    return count < Marks.maxMarked
  }
}

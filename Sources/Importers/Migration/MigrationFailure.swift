// Why nothing was moved, or not all: a sentence for the person who asked, which says what to do.

import Base
import Client

public struct MigrationFailure: Error, Equatable, CustomStringConvertible {
  public var description: String

  public init(_ description: String) { self.description = description }

  init(_ failure: SessionFailure) {
    switch failure {
    case .unanswered(let node, let reason, _) where reason.hasPrefix("Cannot achieve consistency level"):
      self.init(
        "\(node): \(reason); start the nodes that are down, or lower the keyspace's replication factor, and run the"
          + " same command again")
    case .unanswered: self.init("\(failure); when the node is up, run the same command again to resume")
    case .refused(_, let error) where error.code == .authenticationError:
      self.init(
        "\(failure) (--user and --password-file for the source, --to-user and --to-password-file for the target)")
    case .refused: self.init("\(failure)")
    }
  }
}

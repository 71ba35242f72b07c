// Why a node does not start.

import Membership
import Storage
import World

public enum NodeStartFailure: Error, CustomStringConvertible {
  case identity(IdentityFailure)
  case storage(StorageFailure)
  case wire(WireFailure)

  /// Others have what the node had.
  public static var hasLeft: NodeStartFailure { .identity(.hasLeft) }

  public var description: String {
    switch self {
    case .identity(let failure): failure.description
    case .storage(let failure): failure.description
    case .wire(.addressInUse(let endpoint)):
      "address in use: \(endpoint); stop the program that has this port, or change the port under listen"
    case .wire(let failure): failure.description
    }
  }
}

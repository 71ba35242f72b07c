// What an account can wait for. Each topic has followers, who are looked at when it is due.

import Base

enum Topic: Hashable {
  /// New episodes of a series that a profile watches.
  case episodes(of: String)
  /// A coming title that a profile wants to be reminded of.
  case reminder(of: String)
  /// Another look at an account that could not get its email yet. It is due at this time, in seconds since 1970.
  case retry(atSeconds: Int64)

  /// Followers are spread over so many partitions, each of which one node works through.
  static let shards: Int32 = 8

  /// An account is in the same shard for all topics, so two of them never email it at once.
  static func shard(of userID: UUID) -> Int32 { Int32(userID.low % UInt64(shards)) }

  init?(stored: String) {
    let subject = String(stored.drop { $0 != " " }.dropFirst())
    switch stored.prefix(while: { $0 != " " }) {
    case "episodes": self = .episodes(of: subject)
    case "reminder": self = .reminder(of: subject)
    case "retry": self = .retry(atSeconds: Int64(subject) ?? 0)
    default: return nil
    }
  }

  var stored: String {
    switch self {
    case .episodes(let id): "episodes \(id)"
    case .reminder(let id): "reminder \(id)"
    case .retry(let seconds): "retry \(seconds)"
    }
  }

  var titleID: String? {
    switch self {
    case .episodes(let id), .reminder(let id): id
    case .retry: nil
    }
  }
}

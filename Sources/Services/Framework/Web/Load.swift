// What is left undone when a node has more to do than it can: who looks around is refused first, early and cheaply, so
// that who plays goes on.

import Base

/// What a route is to its clients.
public enum Importance: Int, Sendable {
  /// A page can be shown later.
  case browsing
  case account
  /// A film stops without it.
  case playback
  /// All of the admin listener: who is to relieve a node must see it, and steer it.
  case operating
}

/// How busy a node is as a request comes.
struct Load {
  static let refusal = Problem.busy("It is shedding load to protect playback. Retry, or try another node.")
  private static let maxRequestsInFlight = 2048

  /// Whose handlers run: many where the store is slow.
  var requestsInFlight: Int
  /// How long the loop's turns take: a request needs some of them.
  var turn: Duration

  func admits(_ importance: Importance) -> Bool {
    let (share, patience): (Int, Duration) =
      switch importance {
      case .browsing: (2, .milliseconds(25))
      case .account: (3, .milliseconds(100))
      case .playback: (4, .milliseconds(500))
      case .operating: (5, .seconds(10))
      }
    return requestsInFlight < Self.maxRequestsInFlight * share / 4 && turn < patience
  }
}

// Which of the fleet's two table layouts a node uses. Below feature level 4, every node polls all edges and their
// reports, and one node plans. From level 4, nodes read only what has changed, and regions are planned separately.

import Base
import Web
import World

/// Loop-bound.
final class FleetLayout {
  /// Nodes do not learn of a new level at the same moment, so both layouts are used for this long.
  private static let overlap = Duration.seconds(15)

  private let host: any ServiceHost
  private var overlapEnd = Instant(nanoseconds: .min)

  init(host: any ServiceHost) { self.host = host }

  var isRegional: Bool { host.featureLevel.allows(.largeFleets) }
  var isPolled: Bool { !isRegional || host.world.clock.now < overlapEnd }

  /// Called after each poll.
  func extendOverlap() {
    if !isRegional { overlapEnd = host.world.clock.now + Self.overlap }
  }
}

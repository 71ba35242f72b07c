// The event that simulated players send. Its sequence number is its number in the run's `EventHistory`.

import Base
import World

public struct RebufferEvent {
  public let number: Int64
  public let json: JSON

  public init(_ number: Int64, clock: any Clock) {
    self.number = number
    json = .object(["sequence": .integer(number), "kind": "rebuffer", "at_ms": .integer(clock.wallMilliseconds)])
  }
}

// Notes of what happens to one traced request. The coordinator takes them all, and a replica's answer has that replica
// as its source. The trace's owner writes it into system_traces when the request has ended.

import Base
import World

/// Loop-bound. A request without one pays a comparison with nil.
public final class RequestTrace {
  /// Notes beyond are left out; a scan of many ranges would make thousands.
  static let maxEvents = 500

  public struct Event: Equatable {
    public var activity: String
    /// What comes behind it in a client's words: not everybody's to read.
    public var quoted: String
    public var elapsedMicroseconds: Int64
    /// Nil for this node.
    public var source: UUID?

    /// For who has asked.
    public var text: String { activity + quoted }
  }

  public let id: UUID
  public let started: Instant
  public let startedWallMicroseconds: Int64
  public private(set) var events: [Event] = []
  private let clock: any Clock

  public init(id: UUID, clock: any Clock) {
    self.id = id
    self.clock = clock
    started = clock.now
    startedWallMicroseconds = clock.wallMicroseconds
  }

  public var elapsedMicroseconds: Int64 { clock.now.microseconds(since: started) }

  public func record(
    _ activity: @autoclosure () -> String, quoting quoted: @autoclosure () -> String = "", source: UUID? = nil
  ) {
    guard events.count < Self.maxEvents else { return }
    events.append(
      Event(activity: activity(), quoted: quoted(), elapsedMicroseconds: elapsedMicroseconds, source: source))
  }
}

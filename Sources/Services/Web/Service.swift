// What a service of the node is, seen from outside: routes, and what it does of itself. A new one is a room of its own
// and a line in Node's list; the frame, the OpenAPI document, the metrics and the tests of who may are made of this.

import Base
import World

/// Somebody with an account, and those who watch with it.
public struct Person: Sendable {
  public var userID: UUID
  public var profileIDs: [UUID]

  public init(userID: UUID, profileIDs: [UUID]) {
    self.userID = userID
    self.profileIDs = profileIDs
  }

  /// What deletes somebody's things hides what was on its way to them, for some minutes: their ids never come again.
  public static func endMicroseconds(_ clock: any Clock) -> Int64 { clock.wallMicroseconds + 600_000_000 }
}

/// Loop-bound.
public protocol Service: AnyObject {
  var routes: [Route] { get }
  /// What operators watch besides its requests, which are counted by route.
  var gauges: [ServiceGauge] { get }
  /// Whether something that is here alone has to go to others before this node may leave.
  var isOwing: Bool { get }
  /// What it keeps about somebody, for himself to read: a member or more of its own.
  /// - Parameter milliseconds: of what there is much of only what is older, since 1970.
  func data(about person: Person, before milliseconds: Int64) async throws -> [JSON.Member]
  /// Deletes what it keeps about an account besides its profiles; may be asked again.
  func forget(account userID: UUID) async throws
  /// Deletes what it keeps about a profile; may be asked again.
  func forget(profile profileID: UUID) async throws
  /// Begins what it does of itself; once, when the node serves.
  func start()
  /// Ends that. Requests under way end by themselves.
  func stop()
}

extension Service {
  public var gauges: [ServiceGauge] { [] }
  public var isOwing: Bool { false }
  public func data(about person: Person, before milliseconds: Int64) async throws -> [JSON.Member] { [] }
  public func forget(account userID: UUID) async throws {}
  public func forget(profile profileID: UUID) async throws {}
  public func start() {}
  public func stop() {}
}

/// A number that goes up and down; only up, where its name ends in `_total`.
public struct ServiceGauge {
  /// As Prometheus has it, without the prefix `marquee_`.
  public var name: String
  public var help: String
  public var value: Int
  /// Where several have one name, which stand one behind the other: what tells them apart.
  public var label: (name: String, value: String)?

  public init(_ name: String, _ help: String, _ value: Int, label: (name: String, value: String)? = nil) {
    self.name = name
    self.help = help
    self.value = value
    self.label = label
  }
}

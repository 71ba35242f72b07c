// What bounds the traffic with drivers, what they are told about this server, and what it was.

import Base
import Frames
import World

public struct CQLConfiguration: Sendable {
  public var security = WireSecurity.plain
  public var maxConnections = 1024
  /// Requests under way on one connection. At it the connection is not read.
  public var maxInFlightPerConnection = 1024
  /// Requests under way on all connections. Over it they are answered with OVERLOADED.
  public var maxInFlight = 16_384
  /// Answers waiting to be sent on one connection. Over it the connection is not read.
  /// Less than 256 KiB counts as that.
  public var maxUnsentBytes = 8 << 20
  /// Large results on all connections: being built, or waiting to be sent. Over it the next ones wait.
  public var maxResultBytes = 96 << 20
  /// What a client may take before it is ready for requests.
  var stranger = Stranger.Limits()
  /// Within it a client takes `minSentBytes` of what waits for it, or all of it; else its connection is closed.
  var unreadTimeout: Duration = .seconds(30)
  var minSentBytes: UInt64 = 16 << 10
  /// When there are too many connections, the one that has been idle longest gives way to a new one, if it was for so
  /// long and listens to no events.
  var minIdle: Duration = .seconds(1)
  /// Connections over `maxConnections` that are told so; further ones are closed at once.
  public var maxTurnedAway: Int { min(32, maxConnections / 8 + 1) }
  /// Passwords on one connection that did not let it in, whatever they were answered; then it ends.
  var maxFailedAuthentications = 3
  public var limits = FrameLimits()
  /// As SUPPORTED says it and STARTUP is answered.
  public var cqlVersion = "3.4.7"

  public init() {}

  /// What OPTIONS is answered.
  var supported: [String: [String]] {
    [
      "CQL_VERSION": [cqlVersion], "COMPRESSION": FrameCompression.allCases.map(\.rawValue),
      "PROTOCOL_VERSIONS": ProtocolVersion.names, CQLCore.conditionalMark: [ResponseWriter.conditionalMark],
    ]
  }
}

/// Sums since the start, but for what is named "now".
public struct CQLCounters: Sendable {
  public internal(set) var connectionsNow = 0
  public private(set) var inFlightNow = 0
  public internal(set) var connectionsAccepted: UInt64 = 0
  /// Told that there are too many, or closed at once.
  public internal(set) var connectionsRefused: UInt64 = 0
  /// Ended by this side: idle ones for new ones, and those whose clients do not read.
  public internal(set) var connectionsEvicted: UInt64 = 0
  public internal(set) var protocolErrors: UInt64 = 0
  public internal(set) var corruptSegments: UInt64 = 0
  public internal(set) var authenticationFailures: UInt64 = 0
  public private(set) var overloaded: UInt64 = 0
  /// Times a connection was not read for a while because its client was ahead.
  public internal(set) var pauses: UInt64 = 0
  /// By opcode's raw value.
  private var requestsByOpcode = [UInt64](repeating: 0, count: 17)
  private var errorsByCode: [Int32: UInt64] = [:]

  public init() {}

  public func requests(_ opcode: Opcode) -> UInt64 { requestsByOpcode[Int(opcode.rawValue)] }

  /// By the native protocol's error code, in order.
  public var errors: [(code: Int32, count: UInt64)] {
    errorsByCode.sorted { $0.key < $1.key }.map { (code: $0.key, count: $0.value) }
  }

  // One access for each request's begin and end: the runtime looks at every access for others at the same time.

  /// - Returns: whether one more may be under way.
  mutating func began(_ opcode: Opcode, max: Int) -> Bool {
    count(opcode)
    guard inFlightNow < max else {
      overloaded += 1
      return false
    }
    inFlightNow += 1
    return true
  }

  mutating func ended() { inFlightNow -= 1 }

  mutating func count(_ opcode: Opcode) { requestsByOpcode[Int(opcode.rawValue)] += 1 }
  mutating func count(error code: ErrorCode) { errorsByCode[code.rawValue, default: 0] += 1 }
}

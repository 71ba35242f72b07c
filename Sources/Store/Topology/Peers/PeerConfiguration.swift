// What bounds the traffic between nodes, and what it was.

import Base
import World

public struct PeerConfiguration: Sendable {
  /// How both sides' connections are secured.
  public var security = WireSecurity.plain
  /// What every node of the cluster knows, and who does not is told nothing; empty: whoever says hello is a node.
  public var secret: [UInt8] = []
  /// Connections that other nodes may have to this one. For a further one a stranger gives way: who has not said hello.
  public var maxConnections = 1024
  public var connectTimeout: Duration = .seconds(3)
  /// For the hello, from either side.
  var greetingTimeout: Duration = .seconds(5)
  /// An answer that takes longer comes to nobody: who asked has given up before.
  public var requestTimeout: Duration = .seconds(15)
  /// A connection that is in use is pinged each second after so long without a message.
  var pingAfter: Duration = .seconds(5)
  /// The same for one with unanswered requests.
  var pingBusyAfter: Duration = .seconds(2)
  /// Such a connection is given up once it has been silent for so many sweeps in which the peer's gossip did arrive.
  var maxOneWaySweeps = 5
  /// After so long without a message from a peer its connection is given up.
  var deadAfter: Duration = .seconds(15)
  var minBackoff: Duration = .milliseconds(50)
  var maxBackoff: Duration = .seconds(2)
  /// A connection is closed after so long unused, and a link that leads to no member is forgotten.
  var forgetAfter: Duration = .seconds(60)
  /// Waiting to be sent to one peer over one lane. Over it requests fail at once.
  public var maxQueuedBytes = 32 << 20
  /// Asked of one peer and not answered. Over it requests fail at once.
  var maxPendingRequests = 65_536
  /// Asked by one peer and not answered. Over it the connection is not read.
  public var maxInFlight = 32_768
  /// Answers waiting to be sent to one peer. Over it the connection is not read.
  /// At least 256 KiB.
  var maxUnsentAnswerBytes = 8 << 20
  public var limits = MessageLimits()
  /// What may have come of messages whose rest has not, over all connections to this node: the longest one, and others.
  var maxUnfinishedBytes: Int { limits.maxPayloadBytes + limits.maxPayloadBytes / 4 }
  /// For the rest of a message that has begun to come.
  var messageTimeout: Duration = .seconds(60)
  /// A connection whose peer lets more wait is given up: what may be queued, and one message as long as they may be.
  var maxStreamBytes: Int { maxQueuedBytes + maxUnsentAnswerBytes + limits.maxPayloadBytes }

  public init() {}
}

/// Sums since the start.
public struct PeerCounters: Sendable {
  public var connectionsMade: UInt64 = 0
  public var connectionsLost: UInt64 = 0
  public var connectionsRefused: UInt64 = 0
  public var requestsSent: UInt64 = 0
  public var requestsFailed: UInt64 = 0
  public var damagedMessages: UInt64 = 0

  public init() {}
}

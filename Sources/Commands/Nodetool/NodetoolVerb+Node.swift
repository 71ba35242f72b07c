// The verbs that show or switch one node's state: info, version, drain, the CQL listener and the log level.

import Base
import CLI
import Connect
import LocalSystem
import Node
import World

extension NodetoolVerb {
  private static let allTokens = NodetoolOption("-T --tokens", "Prints all tokens.")
  private static let drainTimeout = Duration.seconds(120)
  /// The names of Cassandra's loggers that cover the whole node.
  private static let rootLoggers = ["root", "org.apache.cassandra"]
  private static let logLevels: [String: LogLevelName] = [
    "ALL": .debug, "TRACE": .debug, "DEBUG": .debug, "INFO": .info, "WARN": .warning, "ERROR": .error,
  ]

  static var nodeVerbs: [NodetoolVerb] {
    [
      NodetoolVerb(
        name: "info", summary: "Shows the node's identity, load, uptime and caches.",
        options: [allTokens, .unsupported("-O --out-of-range-ops", "Marquee does not count them.")], run: info),
      NodetoolVerb(name: "version", summary: "Prints the Cassandra release that drivers are told.") {
        ["ReleaseVersion: \(try NodetoolTarget($0).node.releaseVersion)"]
      },
      NodetoolVerb(name: "drain", summary: "Stops serving and flushes. Only a restart undoes it.", run: drain),
      NodetoolVerb(
        name: "disablebinary", summary: "Closes the CQL port and its connections.", options: [.ignored("-f --force")]
      ) { try switchCQL($0, isEnabled: false) },
      NodetoolVerb(name: "enablebinary", summary: "Opens the CQL port again.") { try switchCQL($0, isEnabled: true) },
      NodetoolVerb(name: "statusbinary", summary: "Shows whether the CQL port is open.") {
        [try NodetoolTarget($0).node.isCQLEnabled ? "running" : "not running"]
      },
      NodetoolVerb(name: "getlogginglevels", summary: "Shows the log level.") { invocation in
        let level = try NodetoolTarget(invocation).node.logLevel
        let rows = [("Logger Name", "Log Level"), ("ROOT", level == .warning ? "WARN" : level.rawValue.uppercased())]
        return [""] + rows.map { NodetoolFormat.left($0, 50) + NodetoolFormat.right($1, 10) }
      },
      NodetoolVerb(
        name: "setlogginglevel", summary: "Sets the log level, or resets it if none is given.",
        positions: "[ROOT [DEBUG|INFO|WARN|ERROR]]", wordCount: 0...2, run: setLogLevel),
    ]
  }

  private static func info(_ invocation: NodetoolInvocation) throws -> [String] {
    let target = try NodetoolTarget(invocation)
    let node = target.node
    let ring = try target.ring()
    guard let own = ring.lines.first(where: { $0.hostID == ring.hostID }) else {
      throw CommandFailure("the node is not in its own ring; see `marquee status`")
    }
    let showsTokens = invocation.has(allTokens) || own.tokens.count == 1
    let tokens =
      showsTokens ? own.tokens.map { "\($0)" } : ["(invoke with -T/--tokens to see all \(own.tokens.count) tokens)"]
    var rows: [(String, String)] = [
      ("ID", own.hostID), ("Gossip active", "\(node.mode != .draining && node.mode != .drained)"),
      ("Native Transport active", "\(node.isCQLEnabled)"), ("Load", NodetoolFormat.size(own.loadBytes)),
      ("Uncompressed load", NodetoolFormat.size(nil)), ("Generation No", "\(node.generation)"),
      ("Uptime (seconds)", "\(node.uptimeSeconds)"), ("Heap Memory (MB)", "NaN / NaN"),
      ("Off Heap Memory (MB)", NodetoolFormat.decimal(Double(node.storageMemoryBytes) / 0x1p20, digits: 2)),
      ("Data Center", own.datacenter), ("Rack", own.rack), ("Exceptions", NodetoolFormat.unknown),
      ("Key Cache", cacheText(.blank)), ("Row Cache", cacheText(node.rowCache)), ("Counter Cache", cacheText(.blank)),
      ("Network Cache", "size 0 bytes, overflow size: 0 bytes, capacity 0 bytes"), ("Percent Repaired", "NaN%"),
    ]
    rows += tokens.map { ("Token", $0) }
    rows += [
      ("Bootstrap state", node.mode == .joining ? "IN_PROGRESS" : "COMPLETED"),
      ("Bootstrap failed", "\(ring.joinTrouble != nil)"), ("Decommissioning", "\(node.mode == .leaving)"),
      ("Decommission failed", "false"),
    ]
    return rows.map { "\(NodetoolFormat.left($0, 23)): \($1)" }
  }

  /// A blank cache prints as one that is disabled.
  private static func cacheText(_ cache: NodeReport.RowCache) -> String {
    let rate = NodetoolFormat.decimal(Double(cache.hits) / Double(cache.requests), digits: 3)
    return "entries \(cache.partitions), size \(NodetoolFormat.size(Int64(cache.sizeBytes))), capacity"
      + " \(NodetoolFormat.size(Int64(cache.capacityBytes))), \(cache.hits) hits, \(cache.requests) requests, \(rate)"
      + " recent hit rate, 0 save period in seconds"
  }

  private static func drain(_ invocation: NodetoolInvocation) throws -> [String] {
    let target = try NodetoolTarget(invocation)
    let client = try APIClient(target.arguments, for: NodeControls.drain.declaration)
    let isDrained = try RealLoop.run { world in
      try await NodeControls.drain.call().send("the drain", through: client, world: world)
      return try await Poller(world, every: .milliseconds(50)).wait(within: drainTimeout) {
        try await NodeReporter.report.call().send("its state", through: client, world: world).value.mode == .drained
      }
    }
    guard isDrained else {
      throw CommandFailure("\(client.node) is still draining; nodetool netstats shows DRAINED when it is done")
    }
    return []
  }

  private static func switchCQL(_ invocation: NodetoolInvocation, isEnabled: Bool) throws -> [String] {
    var body = SwitchRequest.blank
    body.isEnabled = isEnabled
    try NodeControls.switchCQL.call(input: body).send("the CQL listener", NodetoolTarget(invocation).arguments)
    return []
  }

  private static func setLogLevel(_ invocation: NodetoolInvocation) throws -> [String] {
    if let logger = invocation.words.first, !rootLoggers.contains(logger.lowercased()) {
      throw UsageFailure(
        message: "Unknown logger \(logger.prefix(100)). Marquee has only one: nodetool setlogginglevel ROOT DEBUG")
    }
    var body = LogLevelRequest.blank
    if let name = invocation.words.dropFirst().first {
      guard let level = logLevels[name.uppercased()] else {
        throw UsageFailure(message: "Unknown level \(name.prefix(100)). Choose DEBUG, INFO, WARN or ERROR.")
      }
      body.level = level
    }
    try NodeControls.setLogLevel.call(input: body).send("the log level", NodetoolTarget(invocation).arguments)
    return []
  }
}

// `marquee migrate`: keyspaces of a running Cassandra, copied into this cluster (room Migration).

import Base
import CLI
import Connect
import Frames
import LocalSystem
import Migration
import World

extension Command {
  public static var migrateCommands: [Command] {
    [
      .remote(
        ["migrate"], "Copies keyspaces from a running Cassandra into Marquee.",
        options: [
          OptionRule(name: "--from", value: "HOST", help: "A node of the source, as HOST[:PORT].", isRequired: true),
          OptionRule(name: "--user", value: "NAME", help: "The CQL user on the source."),
          OptionRule(name: "--password-file", value: "FILE", help: "That user's password."),
          OptionRule(
            name: "--from-ca-file", value: "FILE", help: "The CA of the source's certificate. Turns TLS on for it."),
          OptionRule(name: "--from-cert-file", value: "FILE", help: "A client certificate for the source."),
          OptionRule(name: "--from-key-file", value: "FILE", help: "The private key of that certificate."),
          OptionRule(name: "--to", value: "HOST", help: "A node of the target; the same as --node."),
          OptionRule(name: "--to-user", value: "NAME", help: "The CQL user on the target."),
          OptionRule(name: "--to-password-file", value: "FILE", help: "That user's password."),
          OptionRule(name: "--to-ca-file", value: "FILE", help: "The CA of the target; the same as --ca-file."),
          OptionRule(name: "--keyspaces", value: "A,B", help: "Only these keyspaces (default: all but the system's)."),
          OptionRule(
            name: "--state", value: "FILE", help: "Where progress is saved (default: .marquee/migrate-HOST.json)."),
          OptionRule(name: "--verify", help: "Only compares the source and the target."),
        ],
        notes: """
          The source may stay in use. Run the command once to copy everything, with write times and TTLs. Then stop \
          writing to the source and run it again: it copies what has changed, including deletions, and reports whether \
          both sides are equal. An interrupted run resumes where it stopped.

          Data written to the target by other clients is kept. Tables with collections need Cassandra 5; others need \
          Cassandra 4. The connection options, MARQUEE_* variables and contexts apply to the target only.
          """
      ) { try MigrateCommand($0).run() }
    ]
  }
}

/// One run of it.
private struct MigrateCommand {
  private let options: MigrationOptions
  private let path: String
  private let state: MigrationState
  private let connections: [Connection]

  private static let sourceFlags: [ConnectionSetting: [String]] = [
    .node: ["--from"], .caFile: ["--from-ca-file"], .certFile: ["--from-cert-file"], .keyFile: ["--from-key-file"],
  ]
  private static let targetFlags: [ConnectionSetting: [String]] = [
    .node: ["--to", "--node"], .caFile: ["--to-ca-file", "--ca-file"], .user: ["--to-user"],
    .passwordFile: ["--to-password-file"],
  ]

  init(_ arguments: Arguments) throws {
    for flags in Self.targetFlags.values where flags.count(where: arguments.has) > 1 {
      throw UsageFailure(message: "\(flags.joined(separator: " and ")) mean the same; pass only one")
    }
    let source = ConnectionSettings(
      arguments, flags: { Self.sourceFlags[$0] ?? [$0.flag] }, variable: { _ in nil }, context: nil)
    let target = try ConnectionSettings(arguments) { Self.targetFlags[$0] ?? [$0.flag] }
    connections = try [source, target].map { try $0.connection(to: .cql) }
    var options = MigrationOptions(source: connections[0].endpoint, target: connections[1].endpoint)
    options.keyspaces = (arguments.text("--keyspaces") ?? "").split(separator: ",").map(String.init)
    options.credentials = try source.cqlCredentials()
    options.targetCredentials = try target.cqlCredentials()
    options.isOnlyCompared = arguments.has("--verify")
    self.options = options
    path = Files.absolute(arguments.text("--state") ?? ".marquee/migrate-\(options.source.host).json")
    state = try Self.state(path, options)
  }

  private static func state(_ path: String, _ options: MigrationOptions) throws -> MigrationState {
    let new = MigrationState(source: "\(options.source)", target: "\(options.target)")
    guard Files.exists(path) else { return new }
    let text = try Files.text(path)
    let state: MigrationState
    do throws(MigrationFailure) { state = try MigrationState(parsing: text) } catch {
      throw CommandFailure("\(path): \(error)")
    }
    guard state.source == new.source, state.target == new.target else {
      throw CommandFailure(
        "\(path) belongs to a migration from \(state.source) to \(state.target); use those nodes, or another"
          + " --state file"
      )
    }
    return state
  }

  func run() throws -> CommandResult {
    try Files.makeFolders(Files.folder(of: path))
    // Two at once would each think the other's slices undone.
    guard let lock = try FileLock(free: path + ".lock") else {
      throw CommandFailure("another migration is using \(path)")
    }
    defer { lock.release() }
    let result = try Connection.runCQL(connections) { world in
      let line = MigrationLine(clock: world.clock)
      defer { line.finish() }
      let migration = Migration(
        options, state, world: world,
        save: { (state) throws(MigrationFailure) in
          do throws(FileFailure) { try Files.write(state.text, to: path) } catch { throw MigrationFailure("\(error)") }
        }, tell: line.show)
      return try await migration.run()
    }
    // The first run is beside the source's writers, whose counters may never stand still.
    let hasSucceeded = result.isEqual || result.needsAnotherRun(isOnlyCompared: options.isOnlyCompared)
    return CommandResult(
      MigrationText.json(result, isOnlyCompared: options.isOnlyCompared),
      MigrationText.summary(result, isOnlyCompared: options.isOnlyCompared), status: hasSucceeded ? 0 : 1)
  }
}

extension MigrationResult {
  fileprivate func needsAnotherRun(isOnlyCompared: Bool) -> Bool { isCopied && !isOnlyCompared }
}

enum MigrationText {
  static func json(_ result: MigrationResult, isOnlyCompared: Bool) -> JSON {
    let tables = result.tables.map { table -> JSON in
      .object([
        "name": .string(table.name), "rows": .count(table.rows), "changed_rows": .count(table.changedRows),
        "newer_rows": .count(table.newerRows), "differing_token_ranges": .strings(table.differing),
      ])
    }
    let needsAnotherRun = result.needsAnotherRun(isOnlyCompared: isOnlyCompared)
    return .object([
      "tables": .array(tables), "notes": .strings(result.notes), "needs_another_run": .bool(needsAnotherRun),
      "is_equal": .bool(result.isEqual && !needsAnotherRun),
    ])
  }

  static func summary(_ result: MigrationResult, isOnlyCompared: Bool) -> String {
    var text = ""
    for table in result.tables {
      var parts = ["\(table.rows) rows"]
      if table.changedRows > 0 { parts.append("\(table.changedRows) \(isOnlyCompared ? "differ" : "had changed")") }
      if table.newerRows > 0 { parts.append("\(table.newerRows) are newer on the target and were kept") }
      text += "\(table.name): \(parts.joined(separator: ", "))\n"
      for range in table.differing { text += "  differs in tokens \(range)\n" }
    }
    for note in result.notes { text += "note: \(note)\n" }
    if result.needsAnotherRun(isOnlyCompared: isOnlyCompared) {
      return text + "copied; stop writes to the source, then run this again to copy what has changed since\n"
    }
    guard result.isEqual else { return text + "the sides differ: stop writes to the source and run this again\n" }
    let kept = result.tables.reduce(0) { $0 + $1.newerRows }
    return text + "both sides are equal" + (kept == 0 ? "" : ", except for the target's own rows (\(kept))") + "\n"
  }

  /// - Parameter seconds: since this run began.
  static func progress(_ progress: MigrationProgress, doneBefore: Int, seconds: Double) -> String {
    let perSecond = seconds > 0 ? Int(Double(progress.rows) / seconds) : 0
    var text = "\(progress.table): \(progress.rows) rows, \(perSecond)/s"
    let done = progress.doneSlices - doneBefore
    if done > 0, progress.allSlices > progress.doneSlices {
      let left = Int(seconds / Double(done) * Double(progress.allSlices - progress.doneSlices)) + 1
      text += left < 120 ? ", \(left) s left" : ", \(left / 60) min left"
    }
    return text
  }
}

/// The progress of a run: drawn again on a terminal, a line every few seconds elsewhere.
private final class MigrationLine {
  private let clock: any Clock
  private let began: Instant
  private var last: Instant
  private var doneBefore: Int?

  init(clock: any Clock) {
    self.clock = clock
    began = clock.now
    last = began
  }

  func show(_ progress: MigrationProgress) {
    let before = doneBefore ?? progress.doneSlices
    doneBefore = before
    let interval: Duration = Console.isTerminal ? .milliseconds(200) : .seconds(5)
    if clock.now < last + interval { return }
    last = clock.now
    let seconds =
      Double((clock.now - began).components.seconds) + Double((clock.now - began).components.attoseconds) / 1e18
    let percent = progress.allSlices > 0 ? progress.doneSlices * 100 / progress.allSlices : 0
    let text = "\(percent)%  \(MigrationText.progress(progress, doneBefore: before, seconds: seconds))"
    Console.out(Console.isTerminal ? "\r\u{1B}[K  \(text)" : "  \(text)\n")
  }

  func finish() {
    if Console.isTerminal { Console.out("\r\u{1B}[K") }
  }
}

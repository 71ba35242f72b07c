// `marquee migrate`: keyspaces of a running Cassandra, copied into this cluster (room Migration).

import Base
import Frames
import Migration
import World

extension Command {
  private static let cqlPort: UInt16 = 9042

  static var migrateCommands: [Command] {
    [
      Command(
        words: ["migrate"], summary: "copies keyspaces of a running Cassandra into a cluster",
        options: [
          OptionRule(
            name: "--from", value: "HOST", help: "a node of the Cassandra, with its port", isRequired: true),
          OptionRule(name: "--to", value: "HOST", help: "a node of the cluster here (default: 127.0.0.1)"),
          OptionRule(name: "--keyspaces", value: "A,B", help: "only these (default: all but the system's)"),
          OptionRule(name: "--user", value: "NAME", help: "who may read there"),
          OptionRule(name: "--password-file", value: "FILE", help: "that user's password"),
          OptionRule(name: "--to-user", value: "NAME", help: "who may write here, where passwords are asked for"),
          OptionRule(name: "--to-password-file", value: "FILE", help: "that user's password"),
          OptionRule(
            name: "--state", value: "FILE", help: "what is done so far (default: .marquee/migrate-HOST.json)"),
          OptionRule(name: "--verify", help: "only compares both sides"),
        ],
        notes: """
          The Cassandra may be in use meanwhile. Run it once to copy everything with its write times and times to \
          live; then stop writing there and run the same command again: it carries what has changed since, deletions \
          too, and says whether both sides are equal. From then on write here. Whatever ends a run, the next goes on.
          What others have written here since the last run, or had here before the first, stays. Counters are not \
          copied. Cassandra 5 is needed for tables with collections, 4 for others.
          """,
        run: { arguments in try MigrateCommand(arguments).run() })
    ]
  }

  fileprivate static func endpoint(_ arguments: Arguments, _ name: String) throws(UsageFailure) -> Endpoint {
    try Endpoint.named(arguments.text(name) ?? "127.0.0.1", port: cqlPort, option: name)
  }
}

/// One run of it.
private struct MigrateCommand {
  private let options: MigrationOptions
  private let path: String
  private let state: MigrationState

  init(_ arguments: Arguments) throws {
    var options = MigrationOptions(
      source: try Command.endpoint(arguments, "--from"), target: try Command.endpoint(arguments, "--to"))
    options.keyspaces = (arguments.text("--keyspaces") ?? "").split(separator: ",").map(String.init)
    options.credentials = try arguments.credentials("--user", "--password-file")
    options.targetCredentials = try arguments.credentials("--to-user", "--to-password-file")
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
        "\(path) is about \(state.source) and \(state.target): name the same again, or another file with --state")
    }
    return state
  }

  func run() throws -> Int32 {
    try Files.makeFolders(Files.folder(of: path))
    // Two at once would each think the other's slices undone.
    guard let lock = try FileLock(free: path + ".lock") else { throw CommandFailure("another run uses \(path)") }
    defer { lock.release() }
    let result = try RealLoop.run { world in
      let line = MigrationLine(clock: world.clock)
      defer { line.finish() }
      let migration = Migration(
        options, state, world: world,
        save: { (state) throws(MigrationFailure) in
          do throws(FileFailure) { try Files.write(state.text, to: path) } catch { throw MigrationFailure("\(error)") }
        }, tell: line.show)
      return try await migration.run()
    }
    Console.out(MigrationText.summary(result, isOnlyCompared: options.isOnlyCompared))
    return result.isEqual ? 0 : 1
  }
}

enum MigrationText {
  static func summary(_ result: MigrationResult, isOnlyCompared: Bool) -> String {
    var text = ""
    for table in result.tables {
      var parts = ["\(table.rows) rows"]
      if table.changedRows > 0 { parts.append("\(table.changedRows) \(isOnlyCompared ? "differ" : "had changed")") }
      if table.newerRows > 0 { parts.append("\(table.newerRows) are newer here and stay") }
      text += "\(table.name): \(parts.joined(separator: ", "))\n"
      for range in table.differing { text += "  differs in tokens \(range)\n" }
    }
    for note in result.notes { text += "note: \(note)\n" }
    if result.isCopied, !isOnlyCompared {
      return text + "copied; once nobody writes there any more, run it again to carry what has changed since\n"
    }
    return text + (result.isEqual ? "both sides are equal\n" : "the sides differ: does somebody write there still?\n")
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

extension Arguments {
  /// For CQL, by the names of two options.
  func credentials(_ user: String, _ file: String) throws -> PlainCredentials? {
    guard let name = text(user) else {
      if has(file) { throw UsageFailure(message: "\(file) wants \(user) beside it") }
      return nil
    }
    guard let path = text(file) else { throw UsageFailure(message: "\(user) wants \(file) beside it") }
    try Files.checkSecret(path)
    let line = try Files.read(path).prefix { $0 != 0x0A && $0 != 0x0D }
    guard !line.isEmpty else { throw CommandFailure("\(path) holds no password") }
    return PlainCredentials(name: name, password: Array(line))
  }
}

// `marquee storage check` says what is damaged in the files of a node that does not run; `salvage` has it go on with
// the rest.

import Base
import Data
import Node
import Storage

extension Command {
  static var storageCommands: [Command] {
    let node = [
      OptionRule(name: "--config", value: "FILE", help: "the node's configuration", isRequired: true),
      OptionRule(name: "--address", value: "ADDRESS", help: "which of the configuration's host_addresses it is"),
    ]
    return [
      Command(
        words: ["storage", "check"], summary: "reads all files of a stopped node, and says what is damaged",
        options: node,
        notes: "It changes nothing. The exit status is 1 where a file is damaged or rows are quarantined.",
        run: { arguments in
          let report = try StorageReport(arguments)
          print(report.findings + report.lacking(acceptsLoss: false), terminator: "")
          if report.isDamaged { print("\nNext: marquee storage salvage \(arguments.nodeOptions)") }
          return report.isDamaged || !report.salvage.gaps.isEmpty ? 1 : 0
        }),
      Command(
        words: ["storage", "salvage"], summary: "has a stopped node go on with what is left of damaged files",
        options: node + [
          OptionRule(name: "--dry-run", help: "says what would be lost, and changes nothing"),
          OptionRule(name: "--accept-loss", help: "rows that no other node has are served as they are"),
        ],
        notes: "When it starts again the node refuses the rows that it may lack, and fetches them from their other"
          + " replicas. Where there is none, reads of them fail until --accept-loss. A damaged file is kept, with"
          + " .damaged behind its name, until the node serves all its rows again."
          + " Without its manifest or a log, all tables are written anew.",
        run: { arguments in
          var report = try StorageReport(arguments)
          let acceptsLoss = arguments.has("--accept-loss")
          print(report.findings + report.lacking(acceptsLoss: acceptsLoss), terminator: "")
          guard report.isDamaged || acceptsLoss && !report.salvage.gaps.isEmpty else { return 0 }
          guard !arguments.has("--dry-run") else {
            print("\nNothing was changed (--dry-run).")
            return 0
          }
          try report.salvage.run(acceptsLoss: acceptsLoss)
          print("\nSalvaged. Start the node.")
          return 0
        }),
    ]
  }
}

/// What is damaged, for a person.
private struct StorageReport {
  var salvage: Salvage
  private let directory: String

  init(_ arguments: Arguments) throws {
    let path = Files.absolute(arguments.text("--config") ?? "")
    directory = try ConfigurationReader.load(path, address: arguments.text("--address")).dataDirectory
    do throws(StorageFailure) {
      guard Files.isFolder(directory), let found = try Salvage(.directory(directory)) else {
        throw .io("no node has run on \(directory)")
      }
      salvage = found
    } catch {
      if case .locked = error { throw CommandFailure("a node runs on \(directory): stop it first") }
      if case .io(let text) = error { throw CommandFailure(text) }
      throw error
    }
  }

  /// A torn end is what any crash may leave.
  var isDamaged: Bool { salvage.damage.contains(where: \.needsSalvage) }

  var findings: String {
    let each = salvage.damage.map { "\($0)\n" + TextTable.wrapped("  ", Self.cost(of: $0)) }
    return (isDamaged ? "" : "The files in \(directory) are sound.\n") + each.joined()
  }

  private static func cost(of damage: FileDamage) -> String {
    let size = RingText.size(Int64(clamping: damage.bytes))
    return switch damage.loss {
    case .nothing where damage.bytes > 0: "The node cuts off these \(size) by itself: they were never synced."
    case .nothing: "It can be written anew: nothing is lost."
    case .lastWrites: "This node loses its last writes, \(size) from there on."
    case .keys: "This node loses \(size) of it."
    case .unknown: "What can be read of tables and logs is kept, but any row may be missing."
    }
  }

  /// The rows that are quarantined, or will be, and what becomes of them.
  func lacking(acceptsLoss: Bool) -> String {
    guard !salvage.gaps.isEmpty else { return "" }
    guard let tables = salvage.tables else {
      return "\nThe node refuses rows until other replicas have brought them.\n"
    }
    let shared = shares(of: tables.filter(\.hasReplicas).map(\.table))
    let sole = shares(of: tables.filter { !$0.hasReplicas }.map(\.table))
    var text = shared.isEmpty ? "" : "\nRefused here until other replicas have brought them:\n\(shared)"
    guard !sole.isEmpty else { return text }
    text +=
      acceptsLoss
      ? "\nNo other node has these rows. They are served as they are, some missing or older:\n"
      : "\nNo other node has these rows. Reads of them fail, unless salvage is run with --accept-loss:\n"
    return text + sole
  }

  private func shares(of tables: [Table]) -> String {
    // These cost no row, though they may have all rows compared once.
    var gaps = salvage.gaps
    gaps.recordsAreMended()
    if gaps.hasAllRows, tables.count > 1 { return "  all rows of \(tables.count) tables\n" }
    let rows = tables.compactMap { table -> [String]? in
      let tokens = gaps.tokens(incarnation: table.incarnation)
      guard !tokens.isEmpty else { return nil }
      let share = tokens.reduce(0) { $0 + Double(UInt64(bitPattern: $1.last &- $1.first)) / 0x1p64 * 100 }
      let part = share < 0.1 ? "less than 0.1%" : RingText.percent(share)
      return ["\(table.keyspace).\(table.name)", tokens == [.all] ? "all rows" : "about \(part) of its rows"]
    }
    return TextTable.lines(rows.sorted { $0[0] < $1[0] }).map { "  \($0)\n" }.joined()
  }
}

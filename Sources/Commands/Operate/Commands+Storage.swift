// `marquee storage check` says what is damaged in the files of a node that does not run; `salvage` has it go on with
// the rest.

import Base
import CLI
import Configure
import Data
import LocalSystem
import Node
import Storage

extension Command {
  public static var storageCommands: [Command] {
    let node = [OptionRule.configuration, .hostAddress]
    return [
      .reporting(
        ["storage", "check"], "Checks the data files of a stopped node for damage.", options: node,
        notes: "Changes nothing. Exits with 1 if a file is damaged or rows are quarantined."
      ) { arguments in
        let report = try StorageReport(arguments)
        let next = report.isDamaged ? "\nNext: marquee storage salvage \(arguments.nodeOptions)" : ""
        return CommandResult(
          report.json, report.findings + report.lacking(acceptsLoss: false) + next,
          status: report.isDamaged || !report.salvage.gaps.isEmpty ? 1 : 0)
      },
      .reporting(
        ["storage", "salvage"], "Recovers the readable data of a stopped node, so that it can start.",
        options: node + [
          OptionRule(name: "--dry-run", help: "Shows what would be lost, without changing anything."),
          OptionRule(
            name: "--accept-loss", help: "Serves rows that have no other replica, even though some may be missing."),
        ],
        notes:
          "On its next start the node quarantines the affected rows and streams them from other replicas. Without"
          + " another replica, reads of them fail until you pass --accept-loss. A damaged file is kept with the"
          + " suffix .damaged until the node serves all its rows again. If the manifest or a log is missing, all"
          + " SSTables are rewritten."
      ) { arguments in
        var report = try StorageReport(arguments)
        let acceptsLoss = arguments.has("--accept-loss")
        let before = report.json
        func result(isSalvaged: Bool, _ text: String) -> CommandResult {
          CommandResult(before.adding([JSON.Member("is_salvaged", .bool(isSalvaged))]), text)
        }
        Console.out(report.findings + report.lacking(acceptsLoss: acceptsLoss))
        guard report.isDamaged || acceptsLoss && !report.salvage.gaps.isEmpty else {
          return result(isSalvaged: false, "")
        }
        if arguments.has("--dry-run") { return result(isSalvaged: false, "\nNothing was changed (--dry-run).") }
        try report.salvage.run(acceptsLoss: acceptsLoss)
        return result(isSalvaged: true, "\nSalvaged. Start the node.")
      },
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
      if case .locked = error { throw CommandFailure("a node is running on \(directory): stop it first") }
      if case .io(let text) = error { throw CommandFailure(text) }
      throw error
    }
  }

  /// A torn end is what any crash may leave.
  var isDamaged: Bool { salvage.damage.contains(where: \.needsSalvage) }

  var json: JSON {
    let damage = salvage.damage.map { damage -> JSON in
      .object([
        "description": .string("\(damage)"), "bytes": .integer(Int64(clamping: damage.bytes)),
        "needs_salvage": .bool(damage.needsSalvage), "consequence": .string(Self.cost(of: damage)),
      ])
    }
    let affected = (salvage.tables ?? []).filter { !salvage.gaps.tokens(incarnation: $0.table.incarnation).isEmpty }
    let tables = affected.map { entry -> JSON in
      .object([
        "keyspace": .string(entry.table.keyspace), "table": .string(entry.table.name),
        "has_other_replicas": .bool(entry.hasReplicas),
      ])
    }
    return .object([
      "data_directory": .string(directory), "is_damaged": .bool(isDamaged), "damage": .array(damage),
      "is_quarantined": .bool(!salvage.gaps.isEmpty), "affected_tables": .array(tables),
    ])
  }

  var findings: String {
    let each = salvage.damage.map { "\($0)\n" + TextTable.wrapped("  ", Self.cost(of: $0)) }
    let state = salvage.gaps.isEmpty ? "are intact" : "can be read, but earlier damage has cost rows"
    return (isDamaged ? "" : "The files in \(directory) \(state).\n") + each.joined()
  }

  private static func cost(of damage: FileDamage) -> String {
    let size = RingText.size(Int64(clamping: damage.bytes))
    return switch damage.loss {
    case .nothing where damage.bytes > 0: "The node truncates these \(size) automatically: they were never synced."
    case .nothing: "The file can be rebuilt: nothing is lost."
    case .lastWrites: "This node loses its last writes: \(size) from that offset."
    case .keys: "This node loses \(size) of it."
    case .unknown: "The readable parts of SSTables and logs are kept, but any row may be missing."
    }
  }

  /// The rows that are quarantined, or will be, and what becomes of them.
  func lacking(acceptsLoss: Bool) -> String {
    guard !salvage.gaps.isEmpty else { return "" }
    guard let tables = salvage.tables else {
      return "\nRows are quarantined until they are rebuilt from other replicas.\n"
    }
    let shared = shares(of: tables.filter(\.hasReplicas).map(\.table))
    let sole = shares(of: tables.filter { !$0.hasReplicas }.map(\.table))
    var text = shared.isEmpty ? "" : "\nQuarantined until they are rebuilt from other replicas:\n\(shared)"
    guard !sole.isEmpty else { return text }
    text +=
      acceptsLoss
      ? "\nNo other node has these rows. They are served as they are; some may be missing or stale:\n"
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
      let part = share < 0.1 ? "less than 0.1%" : "about \(RingText.percent(share))"
      return ["\(table.keyspace).\(table.name)", tokens == [.all] ? "all rows" : "\(part) of its rows"]
    }
    return TextTable.lines(rows.sorted { $0[0] < $1[0] }).map { "  \($0)\n" }.joined()
  }
}

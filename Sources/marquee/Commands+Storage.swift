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
        options: node, notes: "It changes nothing. The exit status is 1 where something is damaged.",
        run: { arguments in
          let report = try StorageReport(arguments)
          print(report.findings + report.advice, terminator: "")
          return report.isDamaged ? 1 : 0
        }),
      Command(
        words: ["storage", "salvage"], summary: "has a stopped node go on with what is left of damaged files",
        options: node + [
          OptionRule(name: "--dry-run", help: "says what would be lost, and changes nothing"),
          OptionRule(name: "--accept-loss", help: "rows that no other node has are served as they are"),
        ],
        notes: "When it starts again the node refuses the rows that it may lack, and fetches them from their other"
          + " replicas. Where there is none, reads of them fail until --accept-loss. Until then each damaged file is"
          + " kept, with .damaged behind its name. Without its manifest or a log, all tables are written anew.",
        run: { arguments in
          var report = try StorageReport(arguments)
          print(report.findings, terminator: "")
          guard !report.salvage.damage.isEmpty || !report.salvage.gaps.isEmpty else { return 0 }
          guard !arguments.has("--dry-run") else {
            print("Nothing was changed (--dry-run).")
            return 0
          }
          try report.salvage.run(acceptsLoss: arguments.has("--accept-loss"))
          print("Salvaged. Start the node.")
          return 0
        }),
    ]
  }
}

/// What is damaged, for a person.
private struct StorageReport {
  var salvage: Salvage
  private let directory: String
  /// Nil where the node's record cannot be read.
  private let schema: Schema?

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
    schema = salvage.schema
  }

  /// A torn end is what any crash may leave.
  var isDamaged: Bool { salvage.damage.contains(where: \.needsSalvage) }

  var advice: String { isDamaged ? "marquee storage salvage has the node go on with the rest.\n" : "" }

  var findings: String {
    var text = isDamaged ? "" : "Nothing is damaged in \(directory).\n"
    for damage in salvage.damage { text += "\(damage)\n" + TextTable.wrapped("  ", Self.cost(of: damage)) }
    guard !salvage.gaps.isEmpty else { return text }
    return text + "\nWhat other replicas must bring, before the node serves it:\n" + lacking + "\n"
  }

  private static func cost(of damage: FileDamage) -> String {
    let size = RingText.size(Int64(clamping: damage.bytes))
    return switch damage.loss {
    case .nothing where damage.bytes > 0: "The node cuts off these \(size) by itself: they were never synced."
    case .nothing: "It is written anew, and nothing is lost."
    case .lastWrites: "What stands in front of it is kept; the last \(size) of writes are lost."
    case .keys: "The rest is kept; \(size) are lost."
    case .unknown: "All that can be read of tables and logs is kept; nothing says which rows are missing."
    }
  }

  private var lacking: String {
    var gaps = salvage.gaps
    gaps.recordsAreMended()
    let records =
      salvage.gaps.hasRecords ? "Records of the node's own may be lost, too: then it compares all rows." : ""
    guard !gaps.hasAllRows, let schema else { return "  all rows that it has not\n" }
    let rows = schema.tables.compactMap { table -> [String]? in
      let tokens = gaps.tokens(incarnation: table.incarnation)
      guard !tokens.isEmpty else { return nil }
      let share = tokens.reduce(0) { $0 + Double(UInt64(bitPattern: $1.last &- $1.first)) / 0x1p64 * 100 }
      return [
        "\(table.keyspace).\(table.name)", "\(share < 0.1 ? "less than 0.1%" : RingText.percent(share)) of its tokens",
      ]
    }
    return (TextTable.lines(rows) + (records.isEmpty ? [] : [records])).map { "  \($0)\n" }.joined()
  }
}

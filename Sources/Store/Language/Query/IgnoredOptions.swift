// Warnings for options that are accepted, so that a schema made for Cassandra loads, but have no effect here. An option
// with its default value gets none, since DESCRIBE lists all of them.

import Base
import CQL
import Data

enum IgnoredOptions {
  private static let maxNameBytes = 500

  static func warnings(for statement: Statement, _ change: SchemaChange?) -> [String] {
    switch change?.action {
    case .createIndex(let index):
      return warning("index", index.options.keys.filter { !index.usedOptions.contains($0) })
    case .createTable(_, _, let options): return warnings(ofTable: options.others)
    case .alterTable(.setOptions(let options)), .alterView(_, let options): return warnings(ofTable: options.others)
    case .createView(let view):
      var warnings = warnings(ofTable: view.options.others)
      if case .createView(let create) = statement, let id = create.definition.id, UUID(id) != view.id {
        warnings.append("The ID option is ignored, because it is not a UUID or is already in use")
      }
      return warnings
    case .createKeyspace(_, durableWrites: false), .alterKeyspace(_, durableWrites: false?):
      return ["durable_writes = false has no effect: every write is logged"]
    default: return []
    }
  }

  /// - Parameter options: as `TableOptionsChange.others`.
  private static func warnings(ofTable options: [String: String]) -> [String] {
    var ignored = options.filter {
      !$0.value.isEmpty && !["speculative_retry", "allow_auto_snapshot"].contains($0.key)
    }
    // That is the default under this strategy.
    if ignored["compaction"]?.contains("LeveledCompactionStrategy") == true, ignored["bloom_filter_fp_chance"] == "0.1"
    {
      ignored["bloom_filter_fp_chance"] = nil
    }
    let advice = "No changes are captured. To get a table's rows out of a backup, use marquee backup export"
    return warning("table", Array(ignored.keys)) + (ignored["cdc"] == nil ? [] : [advice])
  }

  private static func warning(_ kind: String, _ names: [String]) -> [String] {
    guard !names.isEmpty else { return [] }
    let shown = String(decoding: names.sorted().joined(separator: ", ").utf8.prefix(maxNameBytes), as: UTF8.self)
    return ["These \(kind) options have no effect: \(shown)"]
  }
}

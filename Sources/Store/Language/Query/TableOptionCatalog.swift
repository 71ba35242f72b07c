// Which options a table has in Cassandra 5.0, what they hold and what they are unless said (TableParams.java). A few
// mean something here (`TableOptions`); the others are checked (TableOptionRules.swift), kept and shown again, so that
// a schema made for Cassandra loads and comes back as it would there.

import CQL
import Data
import Sessions

enum TableOptionCatalog {
  enum Kind { case text, boolean, int, double, map }

  struct Option {
    var name: String
    var kind: Kind
    /// As CQL writes it.
    var standard: String
  }

  /// In the order in which DESCRIBE shows them.
  static let options: [Option] = [
    Option(name: "additional_write_policy", kind: .text, standard: "'99p'"),
    Option(name: "allow_auto_snapshot", kind: .boolean, standard: "true"),
    Option(name: "bloom_filter_fp_chance", kind: .double, standard: "0.01"),
    Option(name: "caching", kind: .map, standard: "{'keys': 'ALL', 'rows_per_partition': 'NONE'}"),
    Option(name: "cdc", kind: .boolean, standard: "false"),
    Option(name: "comment", kind: .text, standard: "''"),
    Option(
      name: "compaction", kind: .map,
      standard: "{'class': 'org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy', 'max_threshold': '32',"
        + " 'min_threshold': '4'}"),
    Option(
      name: "compression", kind: .map,
      standard: "{'chunk_length_in_kb': '16', 'class': 'org.apache.cassandra.io.compress.LZ4Compressor'}"),
    Option(name: "memtable", kind: .text, standard: "'default'"),
    Option(name: "crc_check_chance", kind: .double, standard: "1.0"),
    Option(name: "default_time_to_live", kind: .int, standard: "0"),
    Option(name: "extensions", kind: .map, standard: "{}"),
    Option(name: "gc_grace_seconds", kind: .int, standard: "864000"),
    Option(name: "incremental_backups", kind: .boolean, standard: "true"),
    Option(name: "max_index_interval", kind: .int, standard: "2048"),
    Option(name: "memtable_flush_period_in_ms", kind: .int, standard: "0"),
    Option(name: "min_index_interval", kind: .int, standard: "128"),
    Option(name: "read_repair", kind: .text, standard: "'BLOCKING'"),
    Option(name: "speculative_retry", kind: .text, standard: "'99p'"),
  ]
  /// `system_schema` says nothing of them where they are as always.
  static let unsaid: Set<String> = ["allow_auto_snapshot", "cdc", "incremental_backups", "memtable"]
  /// Twenty years, Attributes.MAX_TTL.
  static let maxTimeToLiveSeconds: Int32 = 20 * 365 * 24 * 60 * 60

  /// The options of a table that is made.
  static func options(of properties: Properties) throws(QueryFailure) -> TableOptions {
    var options = try change(properties, of: TableOptions()).applied(to: TableOptions())
    let isLeveled = options.others["compaction"]?.contains("LeveledCompactionStrategy") ?? false
    if isLeveled, properties["bloom_filter_fp_chance"] == nil { options.others["bloom_filter_fp_chance"] = "0.1" }
    return options
  }

  /// What a WITH clause sets.
  /// - Parameter old: the table's options as this node knows them, since some depend on others.
  static func change(
    _ properties: Properties, of old: TableOptions
  ) throws(QueryFailure) -> TableOptionsChange {
    let change = try change(properties)
    let options = change.applied(to: old)
    func interval(_ name: String) -> Int { Int(options.others[name] ?? standard(name)) ?? 0 }
    let (least, most) = (interval("min_index_interval"), interval("max_index_interval"))
    guard most >= least else {
      throw .configuration(
        "max_index_interval must be greater than or equal to min_index_interval (\(least)) (got \(most))")
    }
    return change
  }

  private static func standard(_ name: String) -> String { options.first { $0.name == name }?.standard ?? "" }

  private static func change(_ properties: Properties) throws(QueryFailure) -> TableOptionsChange {
    var result = TableOptionsChange()
    var seen: Set<String> = []
    for entry in properties.entries {
      guard seen.insert(entry.name).inserted else { throw .syntax("Multiple definitions for property '\(entry.name)'") }
      guard let option = options.first(where: { $0.name == entry.name }) else {
        throw .syntax("Unknown property '\(entry.name)'")
      }
      let text = try cql(entry.value, option)
      switch entry.name {
      case "comment": if case .text(let comment) = entry.value { result.comment = comment }
      case "default_time_to_live":
        result.defaultTimeToLiveSeconds = try seconds(text, option.name, atMost: maxTimeToLiveSeconds)
      case "gc_grace_seconds": result.gcGraceSeconds = try seconds(text, option.name, atMost: .max)
      default: result.others[entry.name] = text == option.standard ? "" : text
      }
    }
    return result
  }

  private static func seconds(_ text: String, _ name: String, atMost most: Int32) throws(QueryFailure) -> Int32 {
    let value = Int32(text) ?? 0
    guard value <= most else { throw .configuration("\(name) must be less than or equal to \(most) (got \(value))") }
    return value
  }

  private static func cql(_ value: Properties.Value, _ option: Option) throws(QueryFailure) -> String {
    switch (value, option.kind) {
    case (.text(let text), .text): return quoted(try TableOptionRules.text(text, option.name))
    case (.text(let text), .boolean): return try flag(text, option.name)
    case (.text(let text), .int): return try integer(text, option.name)
    case (.text(let text), .double): return try share(text, option.name)
    case (.text, .map): throw .syntax("Invalid value for property '\(option.name)'. It should be a map.")
    case (.map(let map), .map): return text(of: try TableOptionRules.map(map, option.name))
    case (.map, _): throw .syntax("Invalid value for property '\(option.name)'. It should be a string")
    }
  }

  private static func flag(_ text: String, _ name: String) throws(QueryFailure) -> String {
    switch text.lowercased() {
    case "1", "true", "yes": return "true"
    case "0", "false", "no": return "false"
    default:
      throw .syntax(
        "Invalid boolean value \(text) for '\(name)'. Positive values can be '1', 'true' or 'yes'. Negative values can"
          + " be '0', 'false' or 'no'.")
    }
  }

  private static func integer(_ text: String, _ name: String) throws(QueryFailure) -> String {
    guard let value = Int32(text) else { throw .syntax("Invalid integer value \(text) for '\(name)'") }
    // The greatest interval is held to the least one.
    let least: Int32 = name == "max_index_interval" ? .min : name == "min_index_interval" ? 1 : 0
    guard value >= least else {
      throw .configuration("\(name) must be greater than or equal to \(least) (got \(value))")
    }
    return String(value)
  }

  private static func share(_ text: String, _ name: String) throws(QueryFailure) -> String {
    guard let value = Double(text) else { throw .syntax("Invalid double value \(text) for '\(name)'") }
    let shown = CQLType.double.text(of: Values.double(value))
    if name == "bloom_filter_fp_chance" {
      guard value > 6.71e-5, value <= 1 else {
        throw .configuration("\(name) must be larger than 6.71E-5 and less than or equal to 1.0 (got \(shown))")
      }
    } else if !(0...1).contains(value) {
      throw .configuration("\(name) must be larger than or equal to 0 and smaller than or equal to 1.0 (got \(shown))")
    }
    return shown
  }

  // MARK: - Reading them again

  /// An option of a table as CQL writes it.
  static func text(_ option: Option, of options: TableOptions) -> String {
    switch option.name {
    case "comment": quoted(options.comment)
    case "default_time_to_live": String(options.defaultTimeToLiveSeconds)
    case "gc_grace_seconds": String(options.gcGraceSeconds)
    default: options.others[option.name] ?? option.standard
    }
  }

  static func quoted(_ text: String) -> String {
    "'" + text.split(separator: "'", omittingEmptySubsequences: false).joined(separator: "''") + "'"
  }

  static func text(of map: [String: String]) -> String {
    let entries = map.sorted { $0.key < $1.key }.map { "\(quoted($0.key)): \(quoted($0.value))" }
    return "{" + entries.joined(separator: ", ") + "}"
  }

  /// The strings of what `quoted` and `text(of:)` wrote, in order.
  static func strings(_ text: String) -> [String] {
    var strings: [String] = []
    var current: [UInt8]?
    var bytes = text.utf8.makeIterator()
    var pending = bytes.next()
    while let byte = pending {
      pending = bytes.next()
      guard byte == UInt8(ascii: "'") else {
        current?.append(byte)
        continue
      }
      guard let open = current else {
        current = []
        continue
      }
      if pending == byte {
        current?.append(byte)
        pending = bytes.next()
      } else {
        strings.append(String(decoding: open, as: UTF8.self))
        current = nil
      }
    }
    return strings
  }

  static func map(_ text: String) -> [String: String] {
    let strings = strings(text)
    var map: [String: String] = [:]
    for index in stride(from: 0, to: strings.count - 1, by: 2) { map[strings[index]] = strings[index + 1] }
    return map
  }
}

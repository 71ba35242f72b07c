// What may stand in a table's options, and the form in which the schema shows them: classes by their full names, with
// the sub-options they have unless said (CompactionParams.java and the strategies' validateOptions,
// CompressionParams.java, CachingParams.java). Only `speculative_retry` changes anything here; the others are held to
// Cassandra's rules, so that a schema that loads here loads there.

import Coordinator
import Sessions

enum TableOptionRules {
  /// What a sub-option's value may be.
  enum Form {
    case anything
    case flag
    case integer(ClosedRange<Int>)
    case number
    /// One of these words, in any case.
    case word([String])
    /// One of these words, as they stand here.
    case exactWord([String])
    /// Bytes with their unit, such as `100MiB`.
    case size(atLeast: Double)
    /// 0 to 1, or a percentage.
    case fraction
    /// UnifiedCompactionStrategy's list, such as `T4, N, L10`.
    case scaling
  }

  static func map(_ map: [String: String], _ option: String) throws(QueryFailure) -> [String: String] {
    switch option {
    case "compaction": try compaction(map)
    case "compression": try compression(map)
    case "caching": try caching(map)
    // Other systems' options; Cassandra takes them and forgets them.
    case "extensions": [:]
    default: map
    }
  }

  static func text(_ text: String, _ option: String) throws(QueryFailure) -> String {
    switch option {
    case "speculative_retry", "additional_write_policy":
      guard let shown = SpeculativeRetry(text)?.optionText else {
        throw .configuration("Invalid value \(text) for option '\(option)'")
      }
      return shown
    case "read_repair":
      let strategy = text.uppercased()
      guard ["BLOCKING", "NONE"].contains(strategy) else {
        throw .configuration("Invalid value \(text) for option 'read_repair': only BLOCKING and NONE are allowed")
      }
      return strategy
    case "memtable":
      guard ["default", "skiplist", "trie"].contains(text) else {
        throw .configuration("Memtable configuration \"\(text)\" not found.")
      }
      return text
    default: return text
    }
  }

  // MARK: - Compaction

  private static let compactionPackage = "org.apache.cassandra.db.compaction."
  private static let integers = 0...Int(Int32.max)

  private static let compactionForms: [String: Form] = [
    "enabled": .flag, "log_all": .flag, "only_purge_repaired_tombstones": .anything,
    "provide_overlapping_tombstones": .word(["NONE", "ROW", "CELL"]),
    "tombstone_compaction_interval": .integer(integers),
    "tombstone_threshold": .number, "unchecked_tombstone_compaction": .flag,
  ]
  private static let tieredForms: [String: Form] = [
    "bucket_high": .number, "bucket_low": .number, "max_threshold": .integer(integers),
    "min_sstable_size": .integer(integers), "min_threshold": .integer(integers),
  ]
  /// By the strategy's class, what it understands besides `compactionForms`.
  private static let strategies: [String: [String: Form]] = [
    "SizeTieredCompactionStrategy": tieredForms,
    "LeveledCompactionStrategy": tieredForms.merging([
      "fanout_size": .integer(1...Int(Int32.max)), "single_sstable_uplevel": .anything,
      "sstable_size_in_mb": .integer(1...Int(Int32.max)),
    ]) { $1 },
    "TimeWindowCompactionStrategy": tieredForms.merging([
      "compaction_window_size": .integer(1...Int(Int32.max)),
      "compaction_window_unit": .exactWord(["MINUTES", "HOURS", "DAYS"]),
      "expired_sstable_check_frequency_seconds": .integer(integers),
      "timestamp_resolution": .exactWord(["SECONDS", "MILLISECONDS", "MICROSECONDS", "NANOSECONDS"]),
      "unsafe_aggressive_sstable_expiration": .exactWord(["false"]),
    ]) { $1 },
    "UnifiedCompactionStrategy": [
      "base_shard_count": .integer(1...Int(Int32.max)),
      "expired_sstable_check_frequency_seconds": .integer(1...Int.max),
      "flush_size_override": .size(atLeast: 0x1p20),
      "max_sstables_to_compact": .integer(Int(Int32.min)...Int(Int32.max)),
      "min_sstable_size": .size(atLeast: 1), "overlap_inclusion_method": .word(["NONE", "SINGLE", "TRANSITIVE"]),
      "scaling_parameters": .scaling, "sstable_growth": .fraction, "target_sstable_size": .size(atLeast: 0x1p20),
      "unsafe_aggressive_sstable_expiration": .exactWord(["false"]),
    ],
  ]

  private static func compaction(_ map: [String: String]) throws(QueryFailure) -> [String: String] {
    guard let given = map["class"] else {
      throw .configuration("Missing sub-option 'class' for the 'compaction' option")
    }
    let (name, fullName) = className(given, in: compactionPackage)
    guard let own = strategies[name] else {
      throw .configuration("Unable to find compaction strategy class '\(fullName)'")
    }
    var options = map
    options["class"] = fullName
    if own["min_threshold"] != nil {
      options["min_threshold"] = map["min_threshold"] ?? "4"
      options["max_threshold"] = map["max_threshold"] ?? "32"
      try checkThresholds(options)
    }
    let forms = compactionForms.merging(own) { $1 }
    let unknown = map.keys.filter { $0 != "class" && forms[$0] == nil }.sorted()
    guard unknown.isEmpty else {
      throw .configuration("Properties specified [\(unknown.joined(separator: ", "))] are not understood by \(name)")
    }
    try check(map, forms)
    let (low, high) = (Double(map["bucket_low"] ?? "0.5") ?? 0, Double(map["bucket_high"] ?? "1.5") ?? 0)
    guard high > low else {
      throw .configuration("bucket_high value (\(high)) is less than or equal to the bucket_low value (\(low))")
    }
    return options
  }

  private static func checkThresholds(_ options: [String: String]) throws(QueryFailure) {
    var thresholds: [Int32] = []
    for name in ["min_threshold", "max_threshold"] {
      let text = options[name] ?? ""
      guard let value = Int32(text), value >= 0 else {
        throw .configuration("Invalid value \(text) for '\(name)' compaction sub-option - must be an integer")
      }
      thresholds.append(value)
    }
    guard !thresholds.contains(0) else {
      throw .configuration(
        "Disabling compaction by setting compaction thresholds to 0 has been removed, set the compaction option"
          + " 'enabled' to false instead.")
    }
    guard thresholds[0] >= 2 else {
      throw .configuration("Min compaction threshold cannot be less than 2 (got \(thresholds[0]))")
    }
    guard thresholds[0] <= thresholds[1] else {
      throw .configuration(
        "Min compaction threshold (got \(thresholds[0])) cannot be greater than max compaction threshold (got"
          + " \(thresholds[1]))")
    }
  }

  // MARK: - Compression

  private static let compressionPackage = "org.apache.cassandra.io.compress."
  /// By the compressor's class, what it understands besides the length of chunks and the least ratio.
  private static let compressors: [String: [String: Form]] = [
    "DeflateCompressor": [:], "NoopCompressor": [:], "SnappyCompressor": [:],
    "LZ4Compressor": [
      "lz4_compressor_type": .exactWord(["fast", "high"]), "lz4_high_compressor_level": .integer(1...17),
    ],
    "ZstdCompressor": ["compression_level": .integer(-131_072...22)],
  ]

  private static func compression(_ map: [String: String]) throws(QueryFailure) -> [String: String] {
    var options = map
    let enabled = options.removeValue(forKey: "enabled")
    guard !map.isEmpty, enabled.map({ $0.lowercased() == "true" }) ?? true else {
      guard options.isEmpty else {
        throw .configuration("If the 'enabled' option is set to false no other options must be specified")
      }
      return ["enabled": "false"]
    }
    guard let given = options.removeValue(forKey: "class") else {
      throw .configuration("Missing sub-option 'class' for the 'compression' option.")
    }
    guard !given.isEmpty else {
      throw .configuration(
        "The 'class' option must not be empty. To disable compression use 'enabled' : false")
    }
    let (name, fullName) = className(given, in: compressionPackage)
    guard let own = compressors[name] else {
      throw .configuration("Could not create Compression for type \(fullName)")
    }
    options["chunk_length_in_kb"] = try chunkLength(options["chunk_length_in_kb"] ?? "16")
    if let ratio = options["min_compress_ratio"] {
      guard let value = Double(ratio), value == 0 || value >= 1 else {
        throw .configuration("min_compress_ratio can either be 0 or greater than or equal to 1")
      }
      options["min_compress_ratio"] = value == 0 ? nil : value.description
    }
    let forms = own.merging(["chunk_length_in_kb": .anything, "min_compress_ratio": .anything]) { $1 }
    let unknown = options.keys.filter { forms[$0] == nil }.sorted()
    guard unknown.isEmpty else {
      throw .configuration("Unknown compression options \(unknown.joined(separator: ", "))")
    }
    try check(options, forms)
    options["class"] = fullName
    return options
  }

  private static func chunkLength(_ text: String) throws(QueryFailure) -> String {
    guard let length = Int32(text) else { throw .configuration("Invalid value for chunk_length_in_kb") }
    guard length > 0 else { throw .configuration("Invalid negative or null chunk_length_in_kb") }
    guard length <= Int32.max >> 10 else {
      throw .configuration("Value of chunk_length_in_kb is too large (\(length))")
    }
    guard length.nonzeroBitCount == 1 else { throw .configuration("chunk_length_in_kb must be a power of 2") }
    return String(length)
  }

  // MARK: - Caching

  private static func caching(_ map: [String: String]) throws(QueryFailure) -> [String: String] {
    let unknown = map.keys.filter { $0 != "keys" && $0 != "rows_per_partition" }.sorted()
    guard unknown.isEmpty else {
      throw .configuration(
        "Invalid caching sub-options [\(unknown.joined(separator: ", "))]: only 'keys' and 'rows_per_partition' are"
          + " allowed")
    }
    let keys = map["keys"] ?? "NONE"
    guard ["ALL", "NONE"].contains(keys.uppercased()) else {
      throw .configuration("Invalid value '\(keys)' for caching sub-option 'keys': only 'ALL' and 'NONE' are allowed")
    }
    let given = map["rows_per_partition"] ?? "NONE"
    var rows = given.uppercased()
    if !["ALL", "NONE"].contains(rows) {
      guard let count = Int32(given), count >= 0 else {
        throw .configuration(
          "Invalid value '\(given)' for caching sub-option 'rows_per_partition': only 'ALL', 'NONE', and integer values"
            + " are allowed")
      }
      rows = count == 0 ? "NONE" : String(count)
    }
    return ["keys": keys.uppercased(), "rows_per_partition": rows]
  }

  // MARK: - Values

  /// A class as written, with or without its package: its own name and the full one.
  private static func className(_ given: String, in package: String) -> (name: String, fullName: String) {
    guard given.contains(".") else { return (given, package + given) }
    return (given.hasPrefix(package) ? String(given.dropFirst(package.count)) : given, given)
  }

  private static func check(_ map: [String: String], _ forms: [String: Form]) throws(QueryFailure) {
    for (name, value) in map.sorted(by: { $0.key < $1.key }) {
      if let form = forms[name], let fault = form.fault(name, value) { throw .configuration(fault) }
    }
  }
}

extension TableOptionRules.Form {
  /// What is wrong with a value; nil for a good one.
  fileprivate func fault(_ name: String, _ value: String) -> String? {
    switch self {
    case .anything: return nil
    case .flag:
      return ["true", "false"].contains(value.lowercased())
        ? nil : "\(name) should either be 'true' or 'false', not \(value)"
    case .integer(let range):
      guard let number = Int(value) else { return "\(value) is not a parsable int (base10) for \(name)" }
      if range.contains(number) { return nil }
      return "\(name) must be between \(range.lowerBound) and \(range.upperBound), but was \(number)"
    case .number:
      guard let number = Double(value), number.isFinite else { return "\(value) is not a parsable float for \(name)" }
      return number >= 0 ? nil : "\(name) must be at least 0, but was \(number)"
    case .word(let words):
      return words.contains(value.uppercased())
        ? nil : "\(value) is not valid for \(name): it must be one of \(words.joined(separator: ", "))"
    case .exactWord(let words): return words.contains(value) ? nil : "\(value) is not valid for \(name)"
    case .size(let least):
      guard let size = Self.size(value) else { return "\(name) \(value) is not a valid size in bytes, such as 100MiB" }
      return size >= least ? nil : "\(name) \(value) is not acceptable, size must be at least \(Int(least)) bytes"
    case .fraction:
      let digits = value.hasSuffix("%") ? value.dropLast() : value[...]
      let share = Double(digits).map { value.hasSuffix("%") ? $0 / 100 : $0 }
      return share.map { (0...1).contains($0) } ?? false ? nil : "\(name) \(value) must be between 0 and 1"
    case .scaling: return Self.scalingFault(value)
    }
  }

  private static let units: [String: Double] = [
    "B": 1, "KiB": 0x1p10, "MiB": 0x1p20, "GiB": 0x1p30, "TiB": 0x1p40, "KB": 1e3, "MB": 1e6, "GB": 1e9, "TB": 1e12,
  ]

  private static func size(_ value: String) -> Double? {
    let digits = value.prefix { ("0"..."9").contains($0) || $0 == "." }
    guard let unit = units[String(value.dropFirst(digits.count).drop { $0 == " " })] else { return nil }
    return Double(digits).map { $0 * unit }
  }

  private static func scalingFault(_ value: String) -> String? {
    for part in value.split(separator: ",", omittingEmptySubsequences: false) {
      let parameter = String(part.drop { $0 == " " })
      if parameter == "N" { continue }
      let isTiered = parameter.hasPrefix("T") || parameter.hasPrefix("L")
      guard let factor = Int32(isTiered ? parameter.dropFirst() : parameter[...]), !isTiered || factor >= 0 else {
        return "Scaling parameter \(parameter) must match N|L[0-9]+|T[0-9]+|[+-]?[0-9]+"
      }
      if isTiered, factor < 2 { return "Fan factor cannot be lower than 2 in \(parameter)" }
    }
    return nil
  }
}

// One of nodetool's verbs, and the options that verbs take.

import CLI

struct NodetoolVerb {
  var name: String
  var summary: String
  /// As in the usage: `[KEYSPACE [TABLE...]]`.
  var positions = ""
  var wordCount = 0...0
  var options: [NodetoolOption] = []
  /// Returns the lines to print.
  var run: (NodetoolInvocation) throws -> [String]

  static var all: [NodetoolVerb] {
    ringVerbs + nodeVerbs + statisticsVerbs + maintenanceVerbs + [repairVerb] + membershipVerbs + snapshotVerbs
  }

  static func named(_ name: String) throws(UsageFailure) -> NodetoolVerb {
    if let verb = all.first(where: { $0.name == name }) { return verb }
    if let row = NodetoolEquivalents.rows.first(where: { $0.names.contains(name) }) {
      throw UsageFailure(message: "\(name) is not supported. In Marquee: \(row.ours)")
    }
    let shown = String(name.prefix(100))
    let near = all.map(\.name).min { distance($0, shown) < distance($1, shown) }
    let hint = near.flatMap { distance($0, shown) <= 2 ? "Did you mean \($0)?" : nil }
    throw UsageFailure(message: "Unknown command \(shown). \(hint ?? "`marquee help` lists Marquee's own commands.")")
  }

  var synopsis: String { ["nodetool", name, positions].filter { !$0.isEmpty }.joined(separator: " ") }

  var usage: String {
    "usage: \(synopsis)\n\n" + TextTable.wrapped("", summary)
      + (options.isEmpty ? "" : "\n" + NodetoolOption.list(options))
  }
}

struct NodetoolOption: Equatable {
  var names: [String]
  /// What its value is called; nil for a flag.
  var value: String?
  var help: String
  var isSupported = true

  /// - Parameter names: separated by spaces.
  init(_ names: String, value: String? = nil, _ help: String) {
    self.names = names.split(separator: " ").map(String.init)
    self.value = value
    self.help = help
  }

  /// For what only tunes how Cassandra does the work.
  static func ignored(_ names: String, value: String? = nil) -> Self { Self(names, value: value, "Ignored.") }

  /// For what would change the result, so that ignoring it would mislead.
  static func unsupported(_ names: String, _ remedy: String) -> Self {
    var option = Self(names, remedy)
    option.isSupported = false
    return option
  }

  static let host = Self("-h --host --node", value: "HOST", "The node (default: 127.0.0.1).")
  static let port = Self(
    "-p --port", value: "PORT", "The admin listener's port (default: 10000). JMX's 7199 selects the default.")
  static let printPort = Self("-pp --print-port", "Prints each address with its internode port.")
  static let tls = Self("--ssl", "Fails unless the connection uses TLS.")
  static let help = Self("--help", "Prints the usage.")
  static let humanReadable = Self("-H --human-readable", "Prints sizes in KiB, MiB, GiB or TiB.")

  /// Marquee's own connection options, which mean the same here.
  static let connection = OptionRule.connection.filter { $0.name != ConnectionSetting.node.flag }.map {
    Self($0.name, value: $0.value, $0.help)
  }

  static let global =
    [host, port, printPort, tls] + connection + [
      .ignored("-u --username", value: "NAME"), .ignored("-pw --password", value: "TEXT"),
      .ignored("-pwf --password-file", value: "FILE"), help,
    ]

  static func list(_ options: [Self]) -> String {
    options.map { option in
      let term = option.names.joined(separator: ", ") + (option.value.map { " \($0)" } ?? "")
      let text = (option.isSupported ? "" : "Not supported. ") + option.help
      return TextTable.wrapped("  ", term) + TextTable.wrapped("      ", text)
    }.joined()
  }
}

// The keys of a node's log.

import Base
import Node

extension ConfigurationKey {
  static var loggingSection: ConfigurationSection {
    ConfigurationSection(name: "logging", comment: "The log, which is written to standard error.")
  }

  static var logging: [ConfigurationKey] {
    [
      ConfigurationKey(
        section: "logging", name: "level", kind: .choice(\.logLevel, ConfigurationFile.logLevels.map { "\($0)" }),
        comment:
          "The lowest level that is logged: debug, info, warning or error. The events serving and stopped are always"
          + " logged."
      ),
      ConfigurationKey(
        section: "logging", name: "format",
        kind: .choice(\.logFormat, Configuration.Logging.Format.allCases.map(\.rawValue)),
        comment: "The format of each line: text (key=value pairs) or json (one object)."),
      ConfigurationKey(
        section: "logging", name: "access_log", kind: .flag(\.values.logging.hasAccessLog),
        comment: "Writes one JSON line for each HTTP request to access-log/access.jsonl in the data directory."),
    ]
  }
}

extension ConfigurationFile {
  fileprivate static let logLevels: [LogLevel] = [.debug, .info, .warning, .error]

  var logLevel: String {
    get { "\(values.logging.level)" }
    set { values.logging.level = Self.logLevels.first { "\($0)" == newValue } ?? values.logging.level }
  }

  var logFormat: String {
    get { values.logging.format.rawValue }
    set { values.logging.format = Configuration.Logging.Format(rawValue: newValue) ?? values.logging.format }
  }
}

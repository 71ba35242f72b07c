// A configuration file as a person would write it: every key with the words above it. `cluster up` writes one for each
// node, and `Cluster/topologies` holds what it writes (a test compares them).

import Base
import CLI
import Node

extension ConfigurationFile {
  /// The whole file.
  /// - Parameter heading: comment lines at its top, without their `#`.
  public func rendered(heading: [String], as format: ConfigurationFormat = .node) -> String {
    var text = heading.map { $0.isEmpty ? "#\n" : "# \($0)\n" }.joined()
    for key in format.keys where key.section == nil { text += "\n" + rendered(key, indent: "") }
    for section in format.sections {
      let (head, indent) = Self.head(of: section.name)
      text += "\n" + Self.comment(section.comment, indent: "") + head
      for key in format.keys where key.section == section.name { text += rendered(key, indent: indent) }
    }
    return text
  }

  /// A node's file with only the keys that differ from their defaults, and without their descriptions.
  public func renderedWithoutDefaults(heading: String) -> String {
    let defaults = ConfigurationFile()
    let format = ConfigurationFormat.node
    let keys = format.keys.filter { $0.isRequired || written($0) != defaults.written($0) }
    var text =
      "# \(heading)\n# `marquee config` describes every key. Those that are not listed here have their defaults.\n"
    for section in [nil] + format.sections.map(\.name) {
      let own = keys.filter { $0.section == section }
      guard !own.isEmpty else { continue }
      let (head, indent) = Self.head(of: section ?? "")
      text += "\n" + head + own.map { "\(indent)\($0.name): \(written($0))\n" }.joined()
    }
    return text
  }

  /// A section's opening lines, and the indentation of its keys.
  private static func head(of section: String) -> (text: String, indent: String) {
    section.split(separator: ".").reduce((text: "", indent: "")) {
      ("\($0.text)\($0.indent)\($1):\n", $0.indent + "  ")
    }
  }

  private func rendered(_ key: ConfigurationKey, indent: String) -> String {
    Self.comment(key.comment, indent: indent) + "\(indent)\(key.name): \(written(key))\n"
  }

  private func written(_ key: ConfigurationKey) -> String {
    key.budgetKey.map(isAutomatic) == true ? "auto" : rendered(key.kind)
  }

  private static func comment(_ text: String, indent: String) -> String {
    TextTable.wrapped("", text, columns: 100).split(separator: "\n").map { "\(indent)# \($0)\n" }.joined()
  }

  /// Every section and key, with this file's values as the defaults.
  public func keysJSON(of format: ConfigurationFormat) -> JSON {
    let sections = format.sections.map {
      JSON.object(["name": .string($0.name), "description": .string($0.comment)])
    }
    let keys = format.keys.map { key -> JSON in
      .object([
        "section": .optional(key.section), "name": .string(key.name),
        "accepts": .string((key.budgetKey == nil ? "" : "auto, or ") + Self.accepted(key.kind)),
        "is_required": .bool(key.isRequired), "default": .optional(key.isRequired ? nil : written(key)),
        "description": .string(key.comment),
      ])
    }
    return .object(["sections": .array(sections), "keys": .array(keys)])
  }

  /// A node's values by their keys. The file holds no secrets, only the names of their files.
  public var settings: [String: String] {
    let pairs = ConfigurationFormat.node.keys.map { key in
      if key.budgetKey == .hostWorkers { return (key.path, written(key)) }
      guard case .text(let path) = key.kind else { return (key.path, rendered(key.kind)) }
      // A URL may have a password in it.
      let text = self[keyPath: path]
      return (key.path, text.contains("://") && text.contains("@") ? "<REDACTED>" : text)
    }
    return Dictionary(pairs) { first, _ in first }
  }

  /// The keys that differ from their defaults. Only numbers, flags and choices are shown, since text may be private.
  public func shareableSettings(as format: ConfigurationFormat) -> [String] {
    let defaults = ConfigurationFile()
    return format.keys.filter { written($0) != defaults.written($0) }.map { key in
      switch key.kind {
      case .text, .address, .addresses, .names: "\(key.path): [omitted]"
      case .flag, .choice, .integer, .optionalInteger, .mebibytes, .share, .durability:
        "\(key.path): \(written(key))"
      }
    }
  }

  private static func accepted(_ kind: ConfigurationKey.Kind) -> String {
    switch kind {
    case .flag: "true, false"
    case .choice(_, let names): names.joined(separator: ", ")
    case .text: "string"
    case .integer(_, let range), .mebibytes(_, let range): "\(range.lowerBound) to \(range.upperBound)"
    case .address: "IP address or host name"
    case .addresses: "list of IP addresses or host names"
    case .names: "list of strings"
    case .share(_, let range), .optionalInteger(_, let range): "auto, or \(range.lowerBound) to \(range.upperBound)"
    case .durability: Configuration.Durability.allCases.map(\.rawValue).joined(separator: ", ")
    }
  }

  private func rendered(_ kind: ConfigurationKey.Kind) -> String {
    switch kind {
    case .flag(let path): String(self[keyPath: path])
    case .choice(let path, _): self[keyPath: path]
    case .text(let path), .address(let path): rendered(self[keyPath: path])
    case .integer(let path, _): String(self[keyPath: path])
    case .optionalInteger(let path, _): self[keyPath: path].map { String($0) } ?? "auto"
    case .mebibytes(let path, _): String(self[keyPath: path] >> 20)
    case .addresses(let path), .names(let path): "[" + self[keyPath: path].map(rendered).joined(separator: ", ") + "]"
    case .share(let path, _): self[keyPath: path].map { String($0 >> 20) } ?? "auto"
    case .durability: values.durability.rawValue
    }
  }

  /// Plain where YAML reads it back as the same text, else in double quotes.
  private func rendered(_ text: String) -> String {
    let isPlain =
      !text.isEmpty && text != "~" && text != "null" && text.first != "-"
      && text.utf8.allSatisfy {
        (0x30...0x39).contains($0) || (0x41...0x5A).contains($0) || (0x61...0x7A).contains($0)
          || "._/-".utf8.contains($0)
      }
    if isPlain { return text }
    var quoted = "\""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\"": quoted += "\\\""
      case "\\": quoted += "\\\\"
      case "\n": quoted += "\\n"
      case "\t": quoted += "\\t"
      default: quoted.unicodeScalars.append(scalar)
      }
    }
    return quoted + "\""
  }
}

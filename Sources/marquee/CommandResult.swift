// What a command reports, in both forms: text for a person, and with `--json` one JSON document.

import Base
import Glibc

struct CommandResult {
  var json: JSON
  /// A final line break is added if it is missing.
  var text: String
  var status: Int32

  init(_ json: JSON, _ text: String, status: Int32 = 0) {
    self.json = json
    self.text = text
    self.status = status
  }

  init(_ json: JSON, lines: [String], status: Int32 = 0) {
    self.init(json, lines.joined(separator: "\n"), status: status)
  }
}

extension OptionRule {
  static let json = OptionRule(name: "--json", help: "Prints one JSON document instead of text.")
}

extension Command {
  /// A command with `--json`. What it prints on the way, such as progress, then goes to standard error.
  static func reporting(
    _ words: [String], _ summary: String, positions: [String] = [], options: [OptionRule] = [], notes: String = "",
    _ body: @escaping (Arguments) throws -> CommandResult
  ) -> Command {
    Command(words: words, summary: summary, positions: positions, options: options + [.json], notes: notes) {
      arguments in
      let isJSON = arguments.has(OptionRule.json.name)
      let result = try isJSON ? divertingOutput { try body(arguments) } : body(arguments)
      let text = (isJSON ? result.json.text : result.text).escapingControls
      print(text, terminator: text.isEmpty || text.hasSuffix("\n") ? "" : "\n")
      return result.status
    }
  }

  /// The same for a command that talks to a node.
  static func remote(
    _ words: [String], _ summary: String, positions: [String] = [], options: [OptionRule] = [], notes: String = "",
    _ body: @escaping (Arguments) throws -> CommandResult
  ) -> Command {
    reporting(words, summary, positions: positions, options: options + OptionRule.connection, notes: notes, body)
  }

  private static func divertingOutput(_ body: () throws -> CommandResult) rethrows -> CommandResult {
    let output = fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1)
    dup2(STDERR_FILENO, STDOUT_FILENO)
    defer {
      fflush(nil)
      dup2(output, STDOUT_FILENO)
      close(output)
    }
    return try body()
  }
}

extension JSON {
  static func count(_ value: Int) -> JSON { .integer(Int64(value)) }
  static func strings(_ values: [String]) -> JSON { .array(values.map(JSON.string)) }
  static func optional(_ text: String?) -> JSON { text.map(JSON.string) ?? .null }
}

extension String {
  /// Safe for a terminal: control characters other than line feed and tab are written as in JSON, so JSON text keeps
  /// its meaning.
  var escapingControls: String {
    guard utf8.contains(where: { ($0 < 0x20 && $0 != 0x0A) || $0 == 0x7F || $0 == 0xC2 }) else { return self }
    var text = ""
    for scalar in unicodeScalars {
      if scalar.properties.generalCategory == .control, scalar != "\n", scalar != "\t" {
        text += "\\u00" + Hex.encode([UInt8(scalar.value)])
      } else {
        text.unicodeScalars.append(scalar)
      }
    }
    return text
  }
}

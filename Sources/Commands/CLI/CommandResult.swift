// What a command reports, in both forms: text for a person, and with `--json` one JSON document.

import Base

public struct CommandResult {
  public var json: JSON
  /// A final line break is added if it is missing.
  public var text: String
  public var status: Int32

  public init(_ json: JSON, _ text: String, status: Int32 = 0) {
    self.json = json
    self.text = text
    self.status = status
  }

  public init(_ json: JSON, lines: [String], status: Int32 = 0) {
    self.init(json, lines.joined(separator: "\n"), status: status)
  }

  /// For a command that reports only what it has acted on, as in `{"removed": "slow"}`.
  public init(_ name: String, _ subject: String, _ text: String) {
    self.init(.object([JSON.Member(name, .string(subject))]), text)
  }
}

extension OptionRule {
  public static let json = OptionRule(name: "--json", help: "Prints one JSON document instead of text.")
}

extension Command {
  /// A command with `--json`. What it prints on the way, such as progress, then goes to standard error.
  public static func reporting(
    _ words: [String], _ summary: String, positions: [String] = [], options: [OptionRule] = [], notes: String = "",
    _ body: @escaping (Arguments) throws -> CommandResult
  ) -> Command {
    Command(words: words, summary: summary, positions: positions, options: options + [.json], notes: notes) {
      arguments in
      let isJSON = arguments.has(OptionRule.json.name)
      let result = try isJSON ? Console.divertingOutput { try body(arguments) } : body(arguments)
      let text = isJSON ? result.json.text : result.text
      Console.out(text.isEmpty || text.hasSuffix("\n") ? text : text + "\n")
      return result.status
    }
  }

  /// The same for a command that talks to a node.
  public static func remote(
    _ words: [String], _ summary: String, positions: [String] = [], options: [OptionRule] = [], notes: String = "",
    _ body: @escaping (Arguments) throws -> CommandResult
  ) -> Command {
    reporting(words, summary, positions: positions, options: options + OptionRule.connection, notes: notes, body)
  }
}

extension JSON {
  public static func count(_ value: Int) -> JSON { .integer(Int64(value)) }
  public static func strings(_ values: [String]) -> JSON { .array(values.map(JSON.string)) }
  public static func optional(_ text: String?) -> JSON { text.map(JSON.string) ?? .null }
}

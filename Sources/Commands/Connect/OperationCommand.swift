// The command of an `Operation`: its words and options come from the declaration, as does its default output.

import Base
import CLI
import Web

/// What a command was given, sorted into its operation's path, query and request.
public struct OperationArguments<Input: APIObject, Output: APIResponse> {
  public let arguments: Arguments
  /// Has no body yet.
  public var call: OperationCall<Input, Output>
  /// The request's fields that were given. The node checks their values.
  public var members: [JSON.Member]
  let what: String

  /// A word of the command, from 0.
  public subscript(index: Int) -> String { arguments.words[index] }

  /// The request, with the defaults of its type for the fields that were not given.
  public var input: Input { Input(response: .object(members)) }

  /// Replaces or adds a field of the request.
  public mutating func set(_ name: String, to value: JSON) {
    members = members.filter { $0.key != name } + [JSON.Member(name, value)]
  }

  @discardableResult
  public func send() throws -> OperationCall<Input, Output>.Answer {
    var call = call
    if Input.self != NoContent.self { call.body = .bytes(JSON.object(members).utf8) }
    return try call.send(what, arguments)
  }
}

extension DeclaredOperation {
  /// For those of `Service.commands`.
  public var defaultCommand: Command { command("the operation") }

  /// - Parameters:
  ///   - what: what a person is told that the node refused, such as "the filter".
  ///   - summary: if the operation's does not suit the command.
  ///   - positions: the names of the path's parameters in the usage, if not their own in upper case.
  ///   - options: besides those of the fields. One with a field's flag takes its place, and `run` reads it.
  ///   - run: without it, the request is sent and the response is shown as a table.
  public func command(
    _ what: String, summary: String? = nil, positions: [String]? = nil, options: [OptionRule] = [], notes: String = "",
    _ run: ((OperationArguments<Input, Output>) throws -> CommandResult)? = nil
  ) -> Command {
    let parameters = declaration.parameters
    let requestFields = Input.requestFields.compactMap { CommandField($0, overrides: options) }
    let queryFields = declaration.query.compactMap { CommandField($0, overrides: options) }
    let fields = requestFields + queryFields
    let rules = fields.compactMap(\.rule)
    let others = options.filter { option in !rules.contains { $0.name == option.name } }
    let names = (positions ?? parameters.map { $0.uppercased() }) + fields.compactMap(\.position)
    return .remote(
      declaration.command, summary ?? declaration.summary, positions: names,
      options: rules + others, notes: notes
    ) { arguments in
      let words = Dictionary(zip(names, arguments.words)) { first, _ in first }
      var call = call()
      call.parameters = Array(arguments.words.prefix(parameters.count))
      for field in queryFields {
        call.query[field.name] = try field.value(in: arguments, words: words).map(CommandField.queryText)
      }
      let members = try requestFields.compactMap { field in
        try field.value(in: arguments, words: words).map { JSON.Member(field.name, $0) }
      }
      let given = OperationArguments(arguments: arguments, call: call, members: members, what: what)
      return try run?(given) ?? CommandResult(table: given.send().json, fields: Output.fields)
    }
  }
}

/// A field of a request or a query, as an option or a word of a command.
private struct CommandField {
  let name: String
  private let kind: RouteField.Kind
  private(set) var rule: OptionRule?
  private(set) var position: String?
  private var isOverridden = false

  /// Nil for a field that the command does not offer.
  init?(_ field: RouteField, overrides: [OptionRule]) {
    name = field.name
    kind = field.kind
    var flag = "--" + field.name.replacing("_", with: "-")
    var value = Self.placeholder(of: field.kind)
    switch field.option {
    case .omitted: return nil
    case .position(let word):
      position = field.isRequired ? word : "[\(word)]"
      return
    case .named(let given, let placeholder):
      flag = given
      value = placeholder ?? value
    case .derived: break
    }
    let own = overrides.first { $0.name == flag }
    isOverridden = own != nil
    rule = own ?? OptionRule(name: flag, value: value, help: field.note, isRequired: field.isRequired && value != nil)
  }

  private static func placeholder(of kind: RouteField.Kind) -> String? {
    switch kind {
    case .boolean: nil
    case .integer, .number: "N"
    case .string: "TEXT"
    case .oneOf(let texts, _): texts.joined(separator: "|")
    case .array: "LIST"
    case .object, .map: "JSON"
    case .nullable(let kind): placeholder(of: kind)
    }
  }

  func value(in arguments: Arguments, words: [String: String]) throws -> JSON? {
    guard !isOverridden else { return nil }
    let text = rule.flatMap { arguments.text($0.name) } ?? position.flatMap { words[$0] }
    return try text.map { try value(of: $0, as: kind) }
  }

  private func value(of text: String, as kind: RouteField.Kind) throws -> JSON {
    func refusal(_ wanted: String) -> UsageFailure {
      let shown = (rule?.name ?? position ?? name).filter { !"[]".contains($0) }
      return UsageFailure(message: "\(shown) must be \(wanted), not \(text)")
    }
    switch kind {
    case .boolean: return .bool(true)
    case .string, .oneOf: return .string(text)
    case .nullable(let kind): return try value(of: text, as: kind)
    case .array(let item): return .array(try text.split(separator: ",").map { try value(of: String($0), as: item) })
    case .integer:
      guard let number = Int64(text) else { throw refusal("a whole number") }
      return .integer(number)
    case .number:
      guard let number = Double(text), number.isFinite else { throw refusal("a number") }
      return .number(number)
    case .object, .map:
      guard let json = try? JSON(parsing: text), json.members != nil else { throw refusal("a JSON object") }
      return json
    }
  }

  static func queryText(_ value: JSON) -> String {
    value.array?.map(queryText).joined(separator: ",") ?? value.string ?? value.text
  }
}

extension CommandResult {
  /// A row for each item of a response's list, and a line for each other field.
  init(table json: JSON, fields: [RouteField]) {
    func cell(_ value: JSON?) -> String { value.map { $0 == .null ? "" : CommandField.queryText($0) } ?? "" }
    var pairs: [[String]] = []
    var tables: [String] = []
    for field in fields {
      guard let value = json[field.name] else { continue }
      guard case .array(of: .object(let columns, _)) = field.kind, !columns.isEmpty else {
        pairs.append([field.name, cell(value)])
        continue
      }
      let rows = (value.array ?? []).map { item in columns.map { cell(item[$0.name]) } }
      tables.append(TextTable.text(columns.map { $0.name.uppercased() }, rows, orElse: "no \(field.name)"))
    }
    self.init(json == .null ? .object([]) : json, lines: fields.isEmpty ? ["done"] : tables + TextTable.lines(pairs))
  }
}

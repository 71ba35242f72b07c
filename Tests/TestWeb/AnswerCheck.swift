// Holds a real answer against what the OpenAPI document says of its route, as a client made from the document would:
// the status, the media type, and each member of the JSON.

import Base
import HTTP
import Web

/// An answer that the document does not show.
struct UntrueDocument: Error, CustomStringConvertible {
  var description: String
}

struct AnswerCheck {
  private let document: JSON

  init(_ table: RouteTable) { document = table.openAPI(version: "1") }

  /// - Throws: `UntrueDocument`. Routes that say nothing of their answers are a test's own.
  func check(_ answer: SiteAnswer, of route: Route) throws {
    guard !route.answers.isEmpty, route.listener == .api else { return }
    let path = route.pattern.replacing("...", with: "").replacing(":uuid", with: "")
    let responses = document["paths"]?[path]?[route.method.rawValue.lowercased()]?["responses"]
    guard let response = responses?["\(answer.status)"] ?? (answer.status >= 400 ? responses?["default"] : nil) else {
      throw UntrueDocument(description: "\(route.operation) answers \(answer.status), which is not shown")
    }
    guard let content = response["content"] else {
      if answer.text.isEmpty { return }
      throw UntrueDocument(description: "\(route.operation) has a body with \(answer.status), and none is shown")
    }
    guard let type = answer.header("Content-Type")?.prefix(while: { $0 != ";" }), let shown = content[String(type)]
    else {
      throw UntrueDocument(
        description:
          "\(route.operation) answers \(answer.header("Content-Type") ?? "without a type"), not \(content.text)")
    }
    guard type.hasSuffix("json") else { return }
    guard let schema = shown["schema"], let json = answer.json else {
      throw UntrueDocument(description: "\(route.operation): no schema for \(answer.text)")
    }
    if let problem = problem(with: json, schema, at: "") {
      throw UntrueDocument(description: "\(route.operation), \(answer.status): \(problem) in \(answer.text)")
    }
  }

  /// The keywords of JSON Schema that the document uses. Of an object whose members are shown, others are wrong.
  private func problem(with value: JSON, _ schema: JSON, at pointer: String) -> String? {
    if let name = schema["$ref"]?.string?.split(separator: "/").last {
      guard let target = document["components"]?["schemas"]?[String(name)] else { return "no schema \(name)" }
      return problem(with: value, target, at: pointer)
    }
    if let choices = schema["anyOf"]?.array {
      let problems = choices.map { problem(with: value, $0, at: pointer) }
      return problems.contains(nil) ? nil : problems[0]
    }
    let types = schema["type"]?.array ?? [schema["type"] ?? .null]
    guard types.contains(where: { has(value, $0.string ?? "") }) else {
      return "\(pointer) is no \(schema["type"]?.text ?? "known type")"
    }
    if let texts = schema["enum"]?.array, !texts.contains(value) { return "\(pointer) is none of its texts" }
    if schema["format"]?.string == "uuid", value.string.flatMap(UUID.init) == nil { return "\(pointer) is no UUID" }
    if let items = value.array, let item = schema["items"] {
      return items.enumerated().lazy.compactMap { problem(with: $1, item, at: "\(pointer)/\($0)") }.first
    }
    if let members = value.members, let entry = schema["additionalProperties"], entry.members != nil {
      return members.lazy.compactMap { problem(with: $0.value, entry, at: "\(pointer)/\($0.key)") }.first
    }
    guard let members = value.members, let properties = schema["properties"] else { return nil }
    for name in (schema["required"]?.array ?? []).compactMap(\.string) where value[name] == nil {
      return "\(pointer)/\(name) is missing"
    }
    for member in members {
      guard let property = properties[member.key] else { return "\(pointer)/\(member.key) is not shown" }
      if let problem = problem(with: member.value, property, at: "\(pointer)/\(member.key)") { return problem }
    }
    return nil
  }

  private func has(_ value: JSON, _ type: String) -> Bool {
    switch type {
    case "string": value.string != nil
    case "integer": value.integer != nil
    case "number": value.number != nil
    case "boolean": value.bool != nil
    case "array": value.array != nil
    case "object": value.members != nil
    case "null": value == .null
    default: false
    }
  }
}

// The JSON Schemas of an OpenAPI document. A generator makes one model of each named schema.

import Base

/// Collects the named schemas while the document's operations refer to them.
final class OpenAPISchemas {
  private var named: [String: JSON] = [:]

  /// The document's `components/schemas`.
  var components: JSON { .object(named.sorted { $0.key < $1.key }.map { JSON.Member($0.key, $0.value) }) }

  /// - Parameter isRequest: a request refuses unknown fields. A client must accept those of a later release.
  func schema(_ kind: RouteField.Kind, isRequest: Bool) -> [JSON.Member] {
    switch kind {
    case .string: return [JSON.Member("type", "string")] + (isRequest ? [JSON.Member("minLength", 1)] : [])
    case .integer: return [JSON.Member("type", "integer")]
    case .boolean: return [JSON.Member("type", "boolean")]
    case .number: return [JSON.Member("type", "number")]
    case .nullable(let kind): return Self.orNull(schema(kind, isRequest: isRequest))
    case .oneOf(let texts, let name):
      return refer(to: [JSON.Member("type", "string"), JSON.Member("enum", texts.apiJSON)], as: name?())
    case .array(let item):
      return [JSON.Member("type", "array"), JSON.Member("items", .object(schema(item, isRequest: isRequest)))]
    case .map(let value):
      let values = JSON.object(schema(value, isRequest: isRequest))
      return [JSON.Member("type", "object"), JSON.Member("additionalProperties", values)]
    case .object(let fields, let name):
      guard !fields.isEmpty else { return [JSON.Member("type", "object"), JSON.Member("additionalProperties", true)] }
      return refer(to: object(fields, isRequest: isRequest), as: isRequest ? name.map(Self.requestName) : name?())
    }
  }

  /// A request's object always has the suffix, so its name stays the same when a response comes to use the type.
  private static func requestName(_ name: RouteField.SchemaName) -> String {
    name().hasSuffix("Request") ? name() : name() + "Request"
  }

  private func object(_ fields: [RouteField], isRequest: Bool) -> [JSON.Member] {
    var members = [JSON.Member("type", "object")]
    if isRequest { members.append(JSON.Member("additionalProperties", false)) }
    members.append(JSON.Member("required", fields.filter(\.isRequired).map(\.name).apiJSON))
    let properties = fields.map { field in
      var members = schema(field.kind, isRequest: isRequest)
      // In a request, null is the same as an absent field.
      if isRequest, !field.isRequired { members = Self.orNull(members) }
      if let format = field.format { members.append(JSON.Member("format", .string(format))) }
      if !field.note.isEmpty { members.append(JSON.Member("description", .string(field.note))) }
      return JSON.Member(field.name, .object(members))
    }
    return members + [JSON.Member("properties", .object(properties))]
  }

  private static func orNull(_ schema: [JSON.Member]) -> [JSON.Member] {
    if schema[0].key == "$ref" { return [JSON.Member("anyOf", .array([.object(schema), .object(["type": "null"])]))] }
    guard let type = schema[0].value.string else { return schema }
    return [JSON.Member("type", [type, "null"].apiJSON)] + schema.dropFirst()
  }

  /// If another schema has the name, this one stays inline with the name as its `title`. The tests refuse that.
  private func refer(to schema: [JSON.Member], as name: String?) -> [JSON.Member] {
    guard let name else { return schema }
    if let other = named[name], other != .object(schema) { return schema + [JSON.Member("title", .string(name))] }
    named[name] = .object(schema)
    return [JSON.Member("$ref", .string("#/components/schemas/" + name))]
  }
}

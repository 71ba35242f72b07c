// The types that a field of an `APIObject` can have. An enum of strings conforms by being `CaseIterable`.

import Base

public protocol APIValue: SendableMetatype {
  /// What OpenAPI, and so a generated client, calls an object or an enum. By default it is the type's name after those
  /// of the types around it. A type gives its own if that is taken or says little, and keeps it when it is renamed.
  static var schemaName: String { get }
  static func apiKind(isRequest: Bool) -> RouteField.Kind
  /// OpenAPI's `format`, such as `uuid`.
  static var apiFormat: String? { get }
  static var isAPIOptional: Bool { get }
  var apiJSON: JSON { get }
  /// Reads a part of a response; nil if it has another type.
  static func apiValue(_ json: JSON) -> Self?
  /// Reads a part of a stored object; nil if it, or any part of it, has another type.
  static func storedValue(_ json: JSON) -> Self?
  /// Reads a part of a request, within the default limits of `RequestValue`.
  init(request: RequestValue) throws(Problem)
}

extension APIValue {
  public static var schemaName: String {
    // Such as "(extension in Catalog):Titles.Title.(unknown context at $1).Episode", where Titles is the module.
    String(reflecting: Self.self).split(separator: ".").dropFirst().filter { !$0.hasPrefix("(") }.joined()
  }
  public static var apiFormat: String? { nil }
  public static var isAPIOptional: Bool { false }
  public static func storedValue(_ json: JSON) -> Self? { apiValue(json) }
}

extension APIValue where Self: RawRepresentable<String> & CaseIterable {
  public static func apiKind(isRequest: Bool) -> RouteField.Kind {
    .oneOf(allCases.map { $0.rawValue }, name: { schemaName })
  }
  public var apiJSON: JSON { .string(rawValue) }
  public static func apiValue(_ json: JSON) -> Self? { json.string.flatMap { Self(rawValue: $0) } }
  public init(request: RequestValue) throws(Problem) {
    let name = try request.oneOf(Self.allCases.map { $0.rawValue })
    guard let value = Self(rawValue: name) else { throw .inside("\(name) names no case of \(Self.self).") }
    self = value
  }
}

extension String: APIValue {
  public static func apiKind(isRequest: Bool) -> RouteField.Kind { .string }
  public var apiJSON: JSON { .string(self) }
  public static func apiValue(_ json: JSON) -> String? { json.string }
  public init(request: RequestValue) throws(Problem) { self = try request.text() }
}

extension Bool: APIValue {
  public static func apiKind(isRequest: Bool) -> RouteField.Kind { .boolean }
  public var apiJSON: JSON { .bool(self) }
  public static func apiValue(_ json: JSON) -> Bool? { json.bool }
  public init(request: RequestValue) throws(Problem) { self = try request.boolean() }
}

extension Int: APIValue {
  public static func apiKind(isRequest: Bool) -> RouteField.Kind { .integer }
  public var apiJSON: JSON { .integer(Int64(self)) }
  public static func apiValue(_ json: JSON) -> Int? { json.integer.map { Int($0) } }
  public static func storedValue(_ json: JSON) -> Int? { Int64.storedValue(json).map { Int($0) } }
  public init(request: RequestValue) throws(Problem) { self.init(try Int64(request: request)) }
}

extension Int64: APIValue {
  public static func apiKind(isRequest: Bool) -> RouteField.Kind { .integer }
  public static var apiFormat: String? { "int64" }
  public var apiJSON: JSON { .integer(self) }
  public static func apiValue(_ json: JSON) -> Int64? { json.integer }
  /// Bounded, so that sums and shares do not overflow, whatever has been written into a row.
  public static func storedValue(_ json: JSON) -> Int64? { json.integer.flatMap { $0.magnitude < 1 << 53 ? $0 : nil } }
  public init(request: RequestValue) throws(Problem) { self = try request.integer(in: .min ... .max) }
}

extension Double: APIValue {
  public static func apiKind(isRequest: Bool) -> RouteField.Kind { .number }
  public var apiJSON: JSON { .number(self) }
  public static func apiValue(_ json: JSON) -> Double? { json.number }
  public init(request: RequestValue) throws(Problem) {
    guard let number = request.json.number else { throw request.refused("Expected a number.") }
    self = number
  }
}

extension UUID: APIValue {
  /// For the `blank` of an `APIObject`.
  public static let blank = UUID(high: 0, low: 0)

  public static func apiKind(isRequest: Bool) -> RouteField.Kind { .string }
  public static var apiFormat: String? { "uuid" }
  public var apiJSON: JSON { .string(description) }
  public static func apiValue(_ json: JSON) -> UUID? { json.string.flatMap { UUID($0) } }
  public init(request: RequestValue) throws(Problem) { self = try request.uuid() }
}

/// An object that is passed on as it is.
extension JSON: APIValue {
  public static func apiKind(isRequest: Bool) -> RouteField.Kind { .object([]) }
  public var apiJSON: JSON { self }
  public static func apiValue(_ json: JSON) -> JSON? { json == .null ? nil : json }
  public init(request: RequestValue) { self = request.json }
}

extension Optional: APIValue where Wrapped: APIValue {
  public static func apiKind(isRequest: Bool) -> RouteField.Kind { Wrapped.apiKind(isRequest: isRequest) }
  public static var apiFormat: String? { Wrapped.apiFormat }
  public static var isAPIOptional: Bool { true }
  public var apiJSON: JSON { self?.apiJSON ?? .null }
  public static func apiValue(_ json: JSON) -> Wrapped?? { .some(Wrapped.apiValue(json)) }
  public static func storedValue(_ json: JSON) -> Wrapped?? { Wrapped.storedValue(json).map { .some($0) } }
  public init(request: RequestValue) throws(Problem) { self = .some(try Wrapped(request: request)) }
}

extension Array: APIValue where Element: APIValue {
  public static func apiKind(isRequest: Bool) -> RouteField.Kind { .array(of: Element.apiKind(isRequest: isRequest)) }
  public var apiJSON: JSON { .array(map { $0.apiJSON }) }
  public static func apiValue(_ json: JSON) -> [Element]? { json.array?.compactMap { Element.apiValue($0) } }
  public static func storedValue(_ json: JSON) -> [Element]? {
    let values = json.array?.compactMap { Element.storedValue($0) }
    return values?.count == json.array?.count ? values : nil
  }
  public init(request: RequestValue) throws(Problem) {
    self = []
    for item in try request.items() { append(try Element(request: item)) }
  }
}

/// Written in ascending order.
extension Set: APIValue where Element: APIValue & Comparable {
  public static func apiKind(isRequest: Bool) -> RouteField.Kind { [Element].apiKind(isRequest: isRequest) }
  public var apiJSON: JSON { sorted().apiJSON }
  public static func apiValue(_ json: JSON) -> Set? { [Element].apiValue(json).map { Set($0) } }
  public static func storedValue(_ json: JSON) -> Set? { [Element].storedValue(json).map { Set($0) } }
  public init(request: RequestValue) throws(Problem) { self.init(try [Element](request: request)) }
}

/// Written in the order of its keys.
extension Dictionary: APIValue where Key == String, Value: APIValue {
  public static func apiKind(isRequest: Bool) -> RouteField.Kind { .map(of: Value.apiKind(isRequest: isRequest)) }
  public var apiJSON: JSON { .object(sorted { $0.key < $1.key }.map { JSON.Member($0.key, $0.value.apiJSON) }) }
  public static func apiValue(_ json: JSON) -> [String: Value]? {
    guard let members = json.members else { return nil }
    var values: [String: Value] = [:]
    for member in members { values[member.key] = Value.apiValue(member.value) }
    return values
  }
  public static func storedValue(_ json: JSON) -> [String: Value]? {
    var values: [String: Value] = [:]
    for member in json.members ?? [] { values[member.key] = Value.storedValue(member.value) }
    return values.count == json.members?.count ? values : nil
  }
  public init(request: RequestValue) throws(Problem) {
    self = [:]
    for (name, value) in try request.members() { self[name] = try Value(request: value) }
  }
}

// Values that stand in rows as JSON, so that an auditor reads them with cqlsh. A type lists its members once, and that
// list both writes and reads them.

import Base
import Viewers
import Web

public protocol StoredValue {
  var json: JSON { get }
  /// Nil where it is something else.
  init?(_ json: JSON)
}

/// Staff routes answer with it as it is stored, so its fields are not part of the OpenAPI document.
public protocol StoredObject: StoredValue, APIResponse, Equatable {
  init()
  mutating func list(_ members: inout Members)
}

/// Takes an object's members down, or hands them out. One that is missing stays as `init()` has it.
public struct Members {
  fileprivate let source: JSON?
  fileprivate var written: [JSON.Member] = []
  fileprivate var isSound = true

  public mutating func callAsFunction<Value: StoredValue>(_ name: String, _ value: inout Value) {
    guard let source else {
      if case let json = value.json, json != .null { written.append(JSON.Member(name, json)) }
      return
    }
    guard let json = source[name] else { return }
    if let read = Value(json) { value = read } else { isSound = false }
  }
}

extension StoredObject {
  public var json: JSON {
    var (copy, members) = (self, Members(source: nil))
    copy.list(&members)
    return .object(members.written)
  }

  public init?(_ json: JSON) {
    var members = Members(source: json)
    self.init()
    list(&members)
    guard members.isSound, json.members != nil else { return nil }
  }

  public static var fields: [RouteField] { [] }
  public static func apiKind(isRequest: Bool) -> RouteField.Kind { .object(fields) }
  public var apiJSON: JSON { json }
  public static func apiValue(_ json: JSON) -> Self? { Self(json) }
  public init(request: RequestValue) throws(Problem) { throw .inside("A request cannot contain a \(Self.self).") }
}

extension StoredValue where Self: RawRepresentable<String> {
  public var json: JSON { .string(rawValue) }
  public init?(_ json: JSON) { self.init(rawValue: json.string ?? "") }
}

extension Plan: StoredValue {}

extension Int64: StoredValue {
  public var json: JSON { .integer(self) }
  /// Whatever somebody has written into a row, sums and shares of it do not overflow.
  public init?(_ json: JSON) {
    guard let value = json.integer, value.magnitude < 1 << 53 else { return nil }
    self = value
  }
}

extension Int: StoredValue {
  public var json: JSON { .integer(Int64(self)) }
  public init?(_ json: JSON) {
    guard let value = Int64(json) else { return nil }
    self.init(value)
  }
}

extension String: StoredValue {
  public var json: JSON { .string(self) }
  public init?(_ json: JSON) { if let text = json.string { self = text } else { return nil } }
}

extension Bool: StoredValue {
  public var json: JSON { .bool(self) }
  public init?(_ json: JSON) { if let flag = json.bool { self = flag } else { return nil } }
}

extension Optional: StoredValue where Wrapped: StoredValue {
  public var json: JSON { self?.json ?? .null }
  public init?(_ json: JSON) {
    guard let value = Wrapped(json) else { return nil }
    self = .some(value)
  }
}

extension Array: StoredValue where Element: StoredValue {
  public var json: JSON { .array(map(\.json)) }
  public init?(_ json: JSON) {
    guard let items = json.array else { return nil }
    self = items.compactMap { Element($0) }
    guard count == items.count else { return nil }
  }
}

extension Dictionary: StoredValue where Key == String, Value: StoredValue {
  public var json: JSON { .object(sorted { $0.key < $1.key }.map { JSON.Member($0.key, $0.value.json) }) }
  public init?(_ json: JSON) {
    guard let members = json.members else { return nil }
    self = [:]
    for member in members { self[member.key] = Value(member.value) }
    guard count == members.count else { return nil }
  }
}

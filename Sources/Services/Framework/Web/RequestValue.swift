// A request's JSON, read strictly: a member that is missing, of another type, too long or not known is named by its
// JSON pointer (RFC 6901).
//
//   field("video_id", &videoID) { try $0.identifier() }
//   let episodeID = try request.query.optional("episode_id")?.identifier()
//
// Which members there may be is said once: by the route's body, which the OpenAPI document shows, or by `object(of:)`.

import Base

/// A value somewhere in a request's JSON.
public struct RequestValue {
  /// Longest text taken where the reader names no other bound, bytes of UTF-8.
  public static let maxTextBytes = 256
  public static let maxItems = 32
  /// An error message repeats at most this much of an unknown field's name.
  private static let maxShownNameBytes = 64

  public let json: JSON
  /// The pointer to what holds it, and its name there: they are joined only where something is wrong.
  private let parent: String
  private let name: String?

  public init(_ json: JSON) { self.init(json, nil, in: "") }

  private init(_ json: JSON, _ name: String?, in parent: String) {
    (self.json, self.name, self.parent) = (json, name, parent)
  }

  /// As it was read, in one form.
  var utf8: [UInt8] { json.utf8 }
  var text: String { json.text }
  var isNull: Bool { if case .null = json { true } else { false } }

  // MARK: members

  /// A member that must be there: reading it says so where it is not.
  public subscript(name: String) -> RequestValue { RequestValue(json[name] ?? .null, name, in: pointer) }

  /// nil where the member is missing or null.
  public func optional(_ name: String) -> RequestValue? {
    switch json[name] {
    case nil, .null?: nil
    case let value?: RequestValue(value, name, in: pointer)
    }
  }

  /// The value as an object without other members than these.
  public func object(of names: some Sequence<String>) throws(Problem) -> RequestValue {
    guard let members = json.members else { throw refused("Expected an object.") }
    for member in members where !names.contains(member.key) {
      // Quoted as JSON, which escapes control characters.
      let shown = JSON.string(String(decoding: member.key.utf8.prefix(Self.maxShownNameBytes), as: UTF8.self)).text
      let meant: String? = names.first { Self.isMisspelling(member.key, of: $0) }
      let hint: String = meant.map { " Did you mean \"\($0)\"?" } ?? ""
      throw self[member.key].refused("Unknown field \(shown).\(hint)")
    }
    return self
  }

  /// Whether, apart from upper case, the two differ by at most one added, missing, wrong or swapped character.
  private static func isMisspelling(_ given: String, of name: String) -> Bool {
    var left = ArraySlice<UInt8>(given.lowercased().utf8)
    var right = ArraySlice<UInt8>(name.utf8)
    while !left.isEmpty, left.first == right.first {
      left.removeFirst()
      right.removeFirst()
    }
    while !left.isEmpty, left.last == right.last {
      left.removeLast()
      right.removeLast()
    }
    if left.count <= 1, right.count <= 1 { return true }
    return left.count == 2 && left.elementsEqual(right.reversed())
  }

  private var pointer: String {
    guard let name else { return parent }
    let isPlain = name.allBytes { $0 != UInt8(ascii: "~") && $0 != UInt8(ascii: "/") }
    return parent + "/" + (isPlain ? name : name.replacing("~", with: "~0").replacing("/", with: "~1"))
  }

  /// That this value is not what it should be.
  public func refused(_ reason: String) -> Problem { .badRequest(reason, pointer: pointer) }

  // MARK: values

  /// 1 to `maxBytes` bytes of UTF-8, without control characters.
  public func text(maxBytes: Int = maxTextBytes) throws(Problem) -> String {
    guard let text = json.string, (1...maxBytes).contains(text.utf8.count) else {
      throw refused("Expected a string of 1 to \(maxBytes) bytes.")
    }
    guard text.allBytes({ $0 >= 0x20 && $0 != 0x7F }) else {
      throw refused("Control characters are not allowed.")
    }
    return text
  }

  /// The same, with lines.
  public func prose(maxBytes: Int) throws(Problem) -> String {
    guard let text = json.string, (1...maxBytes).contains(text.utf8.count) else {
      throw refused("Expected a string of 1 to \(maxBytes) bytes.")
    }
    guard text.unicodeScalars.allSatisfy({ $0.value >= 0x20 && $0.value != 0x7F || $0 == "\n" || $0 == "\t" }) else {
      throw refused("Control characters other than newlines and tabs are not allowed.")
    }
    return text
  }

  /// A title's or an episode's id: a text without spaces.
  public func identifier(maxBytes: Int = maxTextBytes) throws(Problem) -> String {
    let text = try text(maxBytes: maxBytes)
    guard !text.utf8.contains(UInt8(ascii: " ")) else { throw refused("An identifier must not contain spaces.") }
    return text
  }

  public func oneOf(_ texts: [String]) throws(Problem) -> String {
    guard let text = json.string, texts.contains(text) else {
      throw refused("Expected one of: \(texts.joined(separator: ", ")).")
    }
    return text
  }

  /// ISO 3166's two letters.
  public func country() throws(Problem) -> String {
    let text = try text()
    guard Countries.codes.contains(text) else {
      throw refused("Expected an upper-case ISO 3166 country code, such as GB or DE.")
    }
    return text
  }

  public func uuid() throws(Problem) -> UUID {
    guard let text = json.string, let id = UUID(text) else { throw refused("Expected a UUID.") }
    return id
  }

  public func integer(in range: ClosedRange<Int64>) throws(Problem) -> Int64 {
    guard let value = json.integer, range.contains(value) else {
      throw refused("Expected an integer from \(range.lowerBound) to \(range.upperBound).")
    }
    return value
  }

  public func int(in range: ClosedRange<Int>) throws(Problem) -> Int {
    Int(try integer(in: Int64(range.lowerBound)...Int64(range.upperBound)))
  }

  public func boolean() throws(Problem) -> Bool {
    guard let flag = json.bool else { throw refused("Expected true or false.") }
    return flag
  }

  /// At most `max` values.
  public func items(max: Int = maxItems) throws(Problem) -> [RequestValue] {
    guard let items = json.array, items.count <= max else {
      throw refused("Expected an array of at most \(max) items.")
    }
    return items.enumerated().map { RequestValue($1, String($0), in: pointer) }
  }

  public func texts(max: Int = maxItems) throws(Problem) -> [String] {
    var texts: [String] = []
    for item in try items(max: max) { texts.append(try item.text()) }
    return texts
  }

  /// An object's members, whose names are the client's to choose; at most `maxItems`.
  public func members() throws(Problem) -> [(name: String, value: RequestValue)] {
    guard let members = json.members, members.count <= Self.maxItems,
      members.allSatisfy({ (1...Self.maxTextBytes).contains($0.key.utf8.count) })
    else { throw refused("Expected an object with at most \(Self.maxItems) fields.") }
    return members.map { ($0.key, RequestValue($0.value, $0.key, in: pointer)) }
  }

  public func textsByName() throws(Problem) -> [String: String] {
    var texts: [String: String] = [:]
    for (name, value) in try members() { texts[name] = try value.text(maxBytes: 1024) }
    return texts
  }
}

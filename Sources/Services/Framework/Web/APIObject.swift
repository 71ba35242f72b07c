// A JSON object of the API, declared once. Its list of fields writes the JSON, gives the OpenAPI schema, reads a
// request strictly, reads a response leniently, and reads what a row stores (`StoredObject.swift`).
//
//   struct Hold: APIObject {
//     static let blank = Hold()
//     var seconds: Int64 = 0
//     var reason: String?
//
//     mutating func list(_ field: inout APIFields) {
//       field("seconds", &seconds, "The duration from now.") { try $0.integer(in: 0...3600) }
//       field("reason", &reason)
//     }
//   }
//
//   Route(..., body: .request(Hold.self), result: .response(Hold.self)) { WebResponse(try Hold(request: $0.json)) }

import Base

/// What a route can answer with: an `APIObject`, or a document in its stored form.
public protocol APIResponse: APIValue {
  /// The schema. Without fields, it allows any.
  static var fields: [RouteField] { get }
}

public protocol APIObject: APIResponse {
  /// The value that reading starts from. A field that the JSON lacks keeps what it has here.
  static var blank: Self { get }
  /// Names every field, in the order in which they are written.
  mutating func list(_ field: inout APIFields)
  /// Checks the rules that involve several fields, once a request has been read.
  mutating func validate(_ request: RequestValue) throws(Problem)
}

extension APIObject {
  public mutating func validate(_ request: RequestValue) throws(Problem) {}

  public var json: JSON { .object(apiMembers) }

  /// For adding to JSON that is already written.
  public var apiMembers: [JSON.Member] {
    var copy = self
    return APIFields.members { copy.list(&$0) }
  }

  /// The JSON without the fields that only responses have.
  public var requestJSON: JSON {
    var copy = self
    return .object(copy.visit(.write(isRequest: true)).members)
  }

  public static var fields: [RouteField] { schema(isRequest: false) }
  public static var requestFields: [RouteField] { schema(isRequest: true) }

  /// Reads a response of any release. Unknown fields are ignored, as are values of another type.
  public init(response: JSON) {
    self = .blank
    _ = visit(.readResponse(response))
  }

  /// Reads a request. Unknown fields are refused.
  public init(request: RequestValue) throws(Problem) {
    self = .blank
    try read(request.object(of: visit(.nameRequestFields).names))
  }

  /// Overwrites the fields that a request has, without looking for unknown ones.
  public mutating func read(_ request: RequestValue) throws(Problem) {
    if let problem = visit(.readRequest(request)).problem { throw problem }
    try validate(request)
  }

  public static func apiKind(isRequest: Bool) -> RouteField.Kind {
    .object(schema(isRequest: isRequest), name: { schemaName })
  }
  public var apiJSON: JSON { json }
  public static func apiValue(_ json: JSON) -> Self? { json.members == nil ? nil : Self(response: json) }

  public static func storedValue(_ json: JSON) -> Self? {
    var value = blank
    return json.members != nil && value.visit(.readStored(json)).isSound ? value : nil
  }

  fileprivate static func schema(isRequest: Bool) -> [RouteField] {
    var value = blank
    return value.visit(.describe(isRequest: isRequest)).schema
  }

  private mutating func visit(_ action: APIFields.Action) -> APIFields {
    var fields = APIFields(action: action)
    list(&fields)
    return fields
  }
}

public struct EmptyObject: APIObject {
  public static var blank: Self { Self() }

  public func list(_ field: inout APIFields) {}
}

/// Visits the fields of an `APIObject` for one action.
public struct APIFields {
  public enum Presence {
    /// An optional is left out when it is nil. Any other value is always written, and a request must have it.
    case standard
    /// Always written, but a request may leave it out.
    case defaulted
    /// An optional that is written as null when it is nil.
    case nullable
    /// As `standard` in a response, and unknown in a request.
    case responseOnly
  }

  fileprivate enum Action {
    case write(isRequest: Bool)
    case describe(isRequest: Bool)
    case nameRequestFields
    case readResponse(JSON)
    case readStored(JSON)
    case readRequest(RequestValue)

    var isRequest: Bool {
      switch self {
      case .write(let isRequest), .describe(let isRequest): isRequest
      case .nameRequestFields, .readRequest: true
      case .readResponse, .readStored: false
      }
    }
  }

  private static let usualMembers = 6

  fileprivate let action: Action
  fileprivate var members: [JSON.Member] = []
  fileprivate var schema: [RouteField] = []
  fileprivate var names: [String] = []
  /// The first field of a request that was refused.
  fileprivate var problem: Problem?
  /// False once a stored field has had another type, or a request's field was refused.
  fileprivate var isSound = true

  /// Writes a part of an object's fields.
  public static func members(_ list: (inout APIFields) -> Void) -> [JSON.Member] {
    var fields = APIFields(action: .write(isRequest: false))
    list(&fields)
    return fields.members
  }

  /// Declares a field.
  /// - Parameters:
  ///   - kind: the schema, if it is narrower than the type's.
  ///   - read: reads the field of a request, if it has other limits than the type's. It throws a `Problem`.
  public mutating func callAsFunction<Value: APIValue>(
    _ name: String, _ value: inout Value, _ note: @autoclosure () -> String = "", presence: Presence = .standard,
    kind: @autoclosure () -> RouteField.Kind? = nil, format: String? = nil, option: FieldOption = .derived,
    read: ((RequestValue) throws -> Value)? = nil
  ) {
    if presence == .responseOnly, action.isRequest { return }
    switch action {
    case .write:
      let json = value.apiJSON
      if case .null = json, presence != .nullable { return }
      if members.isEmpty { members.reserveCapacity(Self.usualMembers) }
      members.append(JSON.Member(name, json))
    case .describe(let isRequest):
      let mayBeAbsent = presence == .defaulted || (Value.isAPIOptional && presence != .nullable)
      let plain = kind() ?? Value.apiKind(isRequest: isRequest)
      let shown = presence == .nullable ? .nullable(plain) : plain
      schema.append(
        RouteField(name, shown, format: format ?? Value.apiFormat, isRequired: !mayBeAbsent, note(), option: option))
    case .nameRequestFields:
      names.append(name)
    case .readResponse(let json):
      if let member = json[name] { _ = Self.overwrite(&value, with: member, isStored: false) }
    case .readStored(let json):
      guard let member = json[name], member != .null || presence != .nullable else { return }
      if !Self.overwrite(&value, with: member, isStored: true) { isSound = false }
    case .readRequest(let request):
      let isOptional = presence == .defaulted || Value.isAPIOptional
      guard isSound, let member = isOptional ? request.optional(name) : request[name] else { return }
      do {
        if let read { value = try read(member) } else { value = try Value(request: member) }
      } catch {
        isSound = false
        problem = error as? Problem ?? .inside("\(error)")
      }
    }
  }

  /// Not inlined: a function that has a `Value?` looks that type up on entry, and so would each field that is written.
  /// - Returns: false if the JSON has another type.
  @inline(never)
  private static func overwrite<Value: APIValue>(_ value: inout Value, with json: JSON, isStored: Bool) -> Bool {
    guard let found = isStored ? Value.storedValue(json) : Value.apiValue(json) else { return false }
    value = found
    return true
  }

  /// Declares the `profile_id` of a request whose handler gets it as `WebRequest.profile`.
  public mutating func profileID() {
    var id = UUID.blank
    self("profile_id", &id, "The viewer's profile.")
  }

  public mutating func nextCursor(_ cursor: inout String?) {
    self("next_cursor", &cursor, "Cursor for the next page. Absent on the last page.")
  }
}

extension RouteBody {
  /// A JSON object that has no fixed fields, or whose fields another system defines.
  public static let freeForm = RouteBody.json(Schema(fields: []))

  public static func request(_ type: (some APIObject).Type) -> RouteBody {
    .json(Schema(fields: type.schema(isRequest: true), name: { type.schemaName }))
  }

  public static func response(_ type: (some APIResponse).Type) -> RouteBody {
    .json(Schema(fields: type.fields, name: { type.schemaName }))
  }
}

extension WebResponse {
  public init(_ object: some APIResponse, status: Int = 200) { self.init(status, json: object.apiJSON) }
}

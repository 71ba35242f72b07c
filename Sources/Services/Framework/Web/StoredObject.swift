// An `APIObject` that is stored in a row as JSON, so that an auditor can read it with cqlsh.

import Base

public protocol StoredObject: APIObject, Equatable {
  init()
}

extension StoredObject {
  public static var blank: Self { Self() }
}

extension APIValue {
  /// Reads what a row holds. Unlike `apiValue`, it fails if any part has another type. A missing field keeps its blank.
  public init?(stored json: JSON) {
    guard let value = Self.storedValue(json) else { return nil }
    self = value
  }
}

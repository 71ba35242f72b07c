// A response that is one named array of objects, such as `{"jobs": [...]}`.

import Base

public protocol APIListItem: APIObject {
  /// The name of the array.
  static var listName: String { get }
}

public struct APIList<Item: APIListItem>: APIObject {
  public static var blank: APIList { APIList([]) }
  public static var schemaName: String { Item.schemaName + "List" }
  public var items: [Item]

  public init(_ items: [Item]) { self.items = items }

  public mutating func list(_ field: inout APIFields) { field(Item.listName, &items) }

  /// The items of a response, with the fields that this release does not know.
  public static func verbatimItems(of response: JSON) -> [APIVerbatim<Item>] {
    (response[Item.listName]?.array ?? []).map { APIVerbatim($0) }
  }
}

/// One page of such an array. `Cursors` makes the cursor.
public struct APIPage<Item: APIListItem>: APIObject {
  public static var blank: APIPage { APIPage([], nextCursor: nil) }
  public static var schemaName: String { Item.schemaName + "Page" }
  public var items: [Item]
  public var nextCursor: String?

  public init(_ items: [Item], nextCursor: String?) {
    self.items = items
    self.nextCursor = nextCursor
  }

  public mutating func list(_ field: inout APIFields) {
    field(Item.listName, &items)
    field.nextCursor(&nextCursor)
  }
}

// A response that is one named array of objects, such as `{"jobs": [...]}`.

public protocol APIListItem: APIObject {
  /// The name of the array.
  static var listName: String { get }
}

public struct APIList<Item: APIListItem>: APIObject {
  public static var blank: APIList { APIList([]) }
  public var items: [Item]

  public init(_ items: [Item]) { self.items = items }

  public mutating func list(_ field: inout APIFields) { field(Item.listName, &items) }
}

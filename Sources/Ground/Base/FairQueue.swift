// Many wait, some of them for many things: one thing for each in turn.

/// In order of arrival for each client; among clients one after the other.
public struct FairQueue<Client: Hashable, Item> {
  /// Clients that wait for something, the next one first.
  @usableFromInline private(set) var order: [Client] = []
  private var items: [Client: [Item]] = [:]

  public init() {}

  @inlinable public var isEmpty: Bool { order.isEmpty }

  public mutating func append(_ item: Item, of client: Client) {
    if items[client, default: []].isEmpty { order.append(client) }
    items[client, default: []].append(item)
  }

  public var clientCount: Int { order.count }

  public func count(of client: Client) -> Int { items[client]?.count ?? 0 }

  /// Takes the first item that is ready of the first client that has one; then it is the others' turn.
  public mutating func takeNext(where isReady: (Item) -> Bool = { _ in true }) -> Item? {
    for (place, client) in order.enumerated() {
      guard let index = items[client]?.firstIndex(where: isReady) else { continue }
      let next = items[client]?.remove(at: index)
      order.remove(at: place)
      if items[client]?.isEmpty ?? true { items[client] = nil } else { order.append(client) }
      return next
    }
    return nil
  }

  /// Takes out all items that are such, in the order of their clients' turns.
  public mutating func takeAll(where isOver: (Item) -> Bool) -> [Item] {
    var taken: [Item] = []
    for client in order {
      guard let waiting = items[client], waiting.contains(where: isOver) else { continue }
      taken += waiting.filter(isOver)
      let left = waiting.filter { !isOver($0) }
      items[client] = left.isEmpty ? nil : left
    }
    if !taken.isEmpty { order.removeAll { items[$0] == nil } }
    return taken
  }
}

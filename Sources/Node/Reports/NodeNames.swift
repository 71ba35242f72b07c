// Names a group of nodes in a sentence: a few by their addresses, more by their racks.

public struct NodeNames {
  public static let maxListed = 3

  private var addresses: [String] = []
  private var racks: Set<String> = []

  public init<Item>(_ nodes: [Item], address: (Item) -> String, rack: (Item) -> String) {
    addresses = nodes.map(address).sorted()
    racks = Set(nodes.map(rack))
  }

  public var text: String {
    if addresses.count <= Self.maxListed { return addresses.joined(separator: ", ") }
    let places = racks.count <= Self.maxListed ? racks.sorted().joined(separator: ", ") : "\(racks.count) racks"
    return "\(addresses.count) nodes of \(places)"
  }
}

// Nodes in the path of a removal: `ID`, `rack-of-ID` or `datacenter-of-ID`. A datacenter's host IDs would not fit.

import Base
import Ring

public struct MemberGroup {
  public enum Extent: String, CaseIterable, Sendable {
    case rack = "rack-of-"
    case datacenter = "datacenter-of-"
    case node = ""
  }

  private let extent: Extent
  private let hostID: UUID

  init?(_ text: String) {
    extent = Extent.allCases.first { text.hasPrefix($0.rawValue) } ?? .node
    guard let hostID = UUID(String(text.dropFirst(extent.rawValue.count))) else { return nil }
    self.hostID = hostID
  }

  /// An unknown host ID is returned as it is, for the removal to refuse.
  func hostIDs(among members: [Member]) -> [UUID] {
    guard extent != .node, let named = members.first(where: { $0.hostID == hostID }) else { return [hostID] }
    return members.filter { $0.datacenter == named.datacenter && (extent == .datacenter || $0.rack == named.rack) }
      .map(\.hostID)
  }
}

// The encodes that no cache may fetch any more.

extension RandomAccessCollection where Element == Shelf.Slot, Index == Int {
  /// Whether it has an encode, and was taken down or deleted, by itself or with its series.
  public func isBlocked(_ slot: Shelf.Slot) -> Bool {
    func isGone(_ slot: Shelf.Slot) -> Bool { slot.restrictions.isDeleted || slot.rights?.takeDown != nil }
    return slot.isEncoded && (isGone(slot) || slot.series.map { isGone(self[$0]) } == true)
  }
}

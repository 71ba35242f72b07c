// The encodes that no cache may fetch any more.

extension Shelf {
  /// The video IDs of the encodes that were taken down or deleted, by themselves or with their series, each with its
  /// duration in milliseconds.
  public static func blockedEncodes(in slots: Snapshot) -> [String: Int64] {
    func isBlocked(_ slot: Slot) -> Bool { slot.restrictions.isDeleted || slot.rights?.takeDown != nil }
    var blocked: [String: Int64] = [:]
    for slot in slots where slot.isEncoded && (isBlocked(slot) || slot.series.map { isBlocked(slots[$0]) } == true) {
      blocked[slot.id] = slot.durationMilliseconds ?? 0
    }
    return blocked
  }
}

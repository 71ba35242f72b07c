// What holds of a read under way between two events.

import Base

extension PendingRead {
  func checkInvariants() throws(BrokenInvariant) {
    try mustHold(Set(slots.map(\.hostID)).count == slots.count, "a replica stands there twice")
    // It would have failed, or be over.
    try mustHold(isPossible, "too few replicas are left")
    try mustHold(slots.contains(where: \.isAwaited), "nobody is awaited")
    try mustHold(!isHeld, "enough replicas hold the merge")
    var places: Set<Int> = []
    for slot in slots {
      try mustHold(slot.canBe(in: phase), "\(slot) while \(phase)")
      guard let place = slot.place else { continue }
      try mustHold(responses.indices.contains(place), "no answer \(place)")
      try mustHold(places.insert(place).inserted, "two gave answer \(place)")
    }
    switch phase {
    case .comparing: try mustHold(round == 0 && !hasMismatch && merged == nil, "comparing in round \(round)")
    case .collecting: try mustHold(round == 1 && hasMismatch && merged == nil, "collecting in round \(round)")
    case .repairing: try mustHold(round >= 2 && hasMismatch && merged != nil, "repairing in round \(round)")
    }
  }
}

extension PendingRead.Slot {
  fileprivate var isAwaited: Bool {
    switch state {
    case .askedDigest, .askedData, .repairing: true
    case .spare, .late, .digest, .data, .holds, .failed: false
    }
  }

  /// Where its answer stands among the responses.
  fileprivate var place: Int? {
    switch state {
    case .data(let place), .repairing(let place), .holds(let place): place
    case .spare, .late, .askedDigest, .askedData, .digest, .failed: nil
    }
  }

  fileprivate func canBe(in phase: PendingRead.Phase) -> Bool {
    switch state {
    case .spare, .askedData, .data, .failed: true
    case .askedDigest, .digest: phase == .comparing
    case .late: phase != .comparing
    case .repairing, .holds: phase == .repairing
    }
  }
}

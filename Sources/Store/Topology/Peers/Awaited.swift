// Who waits for the answers to one question, whatever their type.

import Base

/// Takes an answer's payload; where there is a failure, that instead.
public typealias PeerReply = (_ payload: RawSpan, _ failure: PeerFailure?) throws(DecodeError) -> Void

@usableFromInline
struct Awaited {
  /// Answers that are still to come.
  private(set) var left: Int
  private let reply: PeerReply

  @usableFromInline
  init(_ count: Int, _ reply: @escaping PeerReply) {
    left = count
    self.reply = reply
  }

  mutating func take(_ payload: RawSpan) throws(DecodeError) {
    try reply(payload, nil)
    left -= 1
  }

  /// Fails each answer that is still to come.
  func fail(_ failure: PeerFailure) {
    // A failure is not read, so it cannot be unreadable.
    for _ in 0..<left { try? reply(RawSpan(), failure) }
  }
}

/// The questions of one link that wait for answers, and when each is given up.
struct AwaitedQuestions {
  private var byID: [SerialKey: Awaited] = [:]
  /// In the order they were asked; one that was answered is passed over.
  private var deadlines: [(id: UInt64, due: Instant)] = []
  private var first = 0

  var count: Int { byID.count }
  /// The deadline of the oldest one.
  var firstDue: Instant? { deadlines[first...].first { byID[SerialKey($0.id)] != nil }?.due }

  mutating func add(_ id: UInt64, _ awaited: Awaited, due: Instant) {
    byID[SerialKey(id)] = awaited
    deadlines.append((id, due))
  }

  mutating func take(_ id: UInt64) -> Awaited? { byID.removeValue(forKey: SerialKey(id)) }

  /// One that has more answers to come.
  mutating func putBack(_ id: UInt64, _ awaited: Awaited) { byID[SerialKey(id)] = awaited }

  /// All of them, in the order they were asked.
  mutating func takeAll() -> [Awaited] {
    let all = byID.sorted { $0.key.number < $1.key.number }.map(\.value)
    self = AwaitedQuestions()
    return all
  }

  /// What nobody has answered in time.
  mutating func takeExpired(now: Instant) -> [Awaited] {
    var expired: [Awaited] = []
    while first < deadlines.count {
      let (id, due) = deadlines[first]
      // What was answered goes before it is due, or a busy link would keep all of the last seconds.
      guard due <= now || byID[SerialKey(id)] == nil else { break }
      first += 1
      if let awaited = byID.removeValue(forKey: SerialKey(id)) { expired.append(awaited) }
    }
    if first == deadlines.count {
      deadlines = []
      first = 0
    } else if first > 1024 {
      deadlines.removeFirst(first)
      first = 0
    }
    return expired
  }
}

// How entries get from the leader to the others, and when they are decided.

import Base

extension RaftCore {
  // MARK: At the leader

  /// Adds a command to the log.
  /// - Returns: its index, where it will be decided unless another leader comes first; nil if this is no leader.
  public mutating func propose(_ command: [UInt8], now: Instant, into directives: inout [Directive]) -> UInt64? {
    defer { assertInvariants() }
    guard isLeader, heir == nil else { return nil }
    add(.command(command), now: now, into: &directives)
    return log.lastIndex
  }

  /// Adds a voter or takes one out. A new one has to have what is decided first: the first call begins to send it.
  /// - Returns: whether it was done: the change before must be decided, too, and an entry of this term.
  public mutating func change(
    voters: Set<UUID>, now: Instant, into directives: inout [Directive]
  ) -> Bool {
    defer { assertInvariants() }
    guard case .leader(var progress) = role, heir == nil, log.votersIndex <= decided, log.term(at: decided) == term,
      !voters.isEmpty, voters.symmetricDifference(log.voters).count == 1
    else { return false }
    for voter in voters where progress[voter] == nil {
      progress[voter] = Progress(next: log.lastIndex + 1, lastHeard: now)
      role = .leader(progress)
      sendNext(to: voter, into: &directives)
    }
    guard voters.allSatisfy({ log.voters.contains($0) || progress[$0]?.matched ?? 0 >= decided }) else { return false }
    add(.voters(voters), now: now, into: &directives)
    return true
  }

  /// Has another voter lead, as soon as it has the whole log.
  public mutating func handOver(to voter: UUID, now: Instant, into directives: inout [Directive]) {
    defer { assertInvariants() }
    guard isLeader, voter != id, log.voters.contains(voter) else { return }
    heir = voter
    callHeir(into: &directives)
  }

  private func callHeir(into directives: inout [Directive]) {
    guard let heir, case .leader(let progress) = role, progress[heir]?.matched == log.lastIndex else { return }
    send(.takeOver, to: heir, into: &directives)
  }

  mutating func add(_ content: RaftEntry.Content, now: Instant, into directives: inout [Directive]) {
    let entry = RaftEntry(term: term, content)
    log.append([entry])
    if case .voters = content { forgetOthers() }
    // The others write it while this disk does.
    sendToAll(into: &directives)
    directives.append(.keep(.entries(from: log.lastIndex, [entry])))
    send(.appended(isSame: true, index: log.lastIndex), to: id, into: &directives)
  }

  /// Leads none but who votes now.
  private mutating func forgetOthers() {
    guard case .leader(let progress) = role else { return }
    let voters = log.voters.union([id])
    role = .leader(progress.filter { voters.contains($0.key) })
  }

  /// What was lost is sent again; who has all hears that the leader lives.
  mutating func beat(now: Instant, into directives: inout [Directive]) {
    nextHeartbeat = now + configuration.heartbeat
    // Whom it has named and who did not take over in time is asked no more.
    if heir != nil { callHeir(into: &directives) }
    heir = nil
    guard case .leader(var progress) = role else { return }
    for voter in progress.keys { progress[voter]?.isWaiting = false }
    role = .leader(progress)
    sendToAll(into: &directives)
  }

  private mutating func sendToAll(into directives: inout [Directive]) {
    guard case .leader(let progress) = role else { return }
    for voter in progress.keys.sorted() where voter != id { sendNext(to: voter, into: &directives) }
  }

  /// Sends what a voter lacks, or that there is nothing, unless entries are on their way to it.
  private mutating func sendNext(to voter: UUID, into directives: inout [Directive]) {
    guard case .leader(var progress) = role, var known = progress[voter], !known.isWaiting else { return }
    let previous = known.next - 1
    if let previousTerm = log.term(at: previous) {
      let entries = log.entries(from: known.next, maxBytes: configuration.maxAppendBytes)
      send(
        .append(previousIndex: previous, previousTerm: previousTerm, entries, decided: decided), to: voter,
        into: &directives)
      known.isWaiting = !entries.isEmpty
      known.told = decided
    } else {
      send(.install(log.snapshot), to: voter, into: &directives)
      known.isWaiting = true
    }
    progress[voter] = known
    role = .leader(progress)
  }

  mutating func appended(
    by voter: UUID, isSame: Bool, _ index: UInt64, now: Instant, into directives: inout [Directive]
  ) {
    guard case .leader(var progress) = role, var known = progress[voter] else { return }
    known.lastHeard = now
    known.isWaiting = false
    if isSame {
      known.matched = max(known.matched, min(index, log.lastIndex))
      known.next = max(known.next, known.matched + 1)
    } else {
      // Less than was known: its disk was damaged, or the answer was overtaken, which then costs a message.
      known.matched = min(known.matched, index)
      known.next = max(known.matched + 1, min(known.next - 1, index + 1))
    }
    progress[voter] = known
    role = .leader(progress)
    decide(into: &directives)
    callHeir(into: &directives)
    guard voter != id, case .leader(let progress) = role, let known = progress[voter] else { return }
    if !isSame || known.next <= log.lastIndex || known.told < decided { sendNext(to: voter, into: &directives) }
  }

  /// What a majority has on disk is decided, if the last of it is of this term (section 3.6.2).
  private mutating func decide(into directives: inout [Directive]) {
    guard case .leader(let progress) = role else { return }
    let matched = log.voters.map { progress[$0]?.matched ?? 0 }.sorted(by: >)
    let index = matched[matched.count / 2]
    guard index > decided, log.term(at: index) == term else { return }
    let before = decided
    decided = index
    apply(behind: before, into: &directives)
    sendToAll(into: &directives)
    // Its last act was to count itself out.
    if log.votersIndex <= decided, !log.voters.contains(id) { follow(nil) }
  }

  // MARK: At the others

  mutating func append(
    _ entries: [RaftEntry], behind previous: UInt64, _ previousTerm: UInt64, decided theirs: UInt64, from leader: UUID,
    into directives: inout [Directive]
  ) {
    guard !isLeader else { return }
    guard log.term(at: previous) == previousTerm else {
      // Up to what is decided all logs are the same.
      let place = previous <= decided ? decided : min(previous - 1, log.lastIndex)
      return send(.appended(isSame: previous <= decided, index: place), to: leader, into: &directives)
    }
    let matched = previous + UInt64(entries.count)
    let fresh = entries.indices.first { log.term(at: previous + 1 + UInt64($0)) != entries[$0].term }
    if let fresh {
      let first = previous + 1 + UInt64(fresh)
      // No voter would change what is decided.
      guard first > decided, entries.last.map({ $0.term <= term }) ?? true else { return }
      if first <= log.lastIndex { log.cut(from: first) }
      log.append(Array(entries[fresh...]))
      directives.append(.keep(.entries(from: first, Array(entries[fresh...]))))
    }
    send(.appended(isSame: true, index: matched), to: leader, into: &directives)
    let before = decided
    decided = max(decided, min(theirs, matched))
    apply(behind: before, into: &directives)
  }

  mutating func install(_ snapshot: RaftSnapshot, from leader: UUID, into directives: inout [Directive]) {
    guard !isLeader else { return }
    if snapshot.index > decided, snapshot.term <= term {
      log.compact(snapshot)
      decided = snapshot.index
      directives.append(.keep(.snapshot(snapshot)))
      directives.append(.restore(snapshot))
    }
    send(.appended(isSame: true, index: decided), to: leader, into: &directives)
  }

  // MARK: At each

  /// Forgets entries that were applied.
  /// - Parameter state: what they have led to.
  public mutating func compact(through index: UInt64, state: [UInt8], into directives: inout [Directive]) {
    defer { assertInvariants() }
    guard index > log.snapshot.index, index <= decided, let term = log.term(at: index) else { return }
    let snapshot = RaftSnapshot(index: index, term: term, voters: log.voters(at: index), state: state)
    log.compact(snapshot)
    directives.append(.keep(.snapshot(snapshot)))
  }
}

// Whose password is checked next. A check costs a tenth of a second of CPU on purpose and anybody may ask for one, so
// what strangers can take from those who belong here is bounded here.
//
// The places that clients come from take turns, and each has a few checks that wait: a crowd at one of them waits for
// itself. In front of them all is who has been let in before, by the same name and from the same place; behind them all
// the places that a wrong password came from. So a crowd stands behind who comes for the first time, once it was heard.
//
// After some wrong passwords there is a pause, and after each further one a longer one (NIST SP 800-63B, section
// 5.2.2). It holds for that name from that place alone, so nobody locks out a user who is elsewhere; and it ends, so
// that the right password is right again. What is asked during a pause is not looked at, and does not make it longer.
//
// A value type without a clock: `PasswordChecker` has the checks made.

import Base

struct LoginLimits: Sendable {
  /// Checks that wait for one place, and as many for each who was let in there before.
  var maxWaitingOfPlace = 8
  /// Checks that wait in each of the three lines. It bounds their memory.
  var maxWaiting = 128
  var wait = Backlog.Limits(burst: .seconds(5), standing: .seconds(2))
  /// With so many wrong passwords the pauses begin.
  var maxFailures = 5
  /// Each further pause is twice as long.
  var firstPause: Duration = .seconds(1)
  var maxPause: Duration = .seconds(60)
  /// Clients whose failures are remembered, and whose successes; the oldest are forgotten.
  var maxRemembered = 4096
}

/// Whom a password is checked for.
struct LoginClient: Hashable {
  var name: String
  /// Where it comes from: an address, or a network that is one owner's.
  var place: String
}

/// Why a password is not checked.
public enum LoginRefusal: Error, Equatable {
  /// Too many wait.
  case full
  /// The client may try again after so long.
  case paused(Duration)
}

struct LoginQueue<Check> {
  private typealias Waiting = (client: LoginClient, check: Check)

  private struct Failures {
    var count: Int
    var pausedUntil: Instant
  }

  /// Some of the waiting, in turns by `Key`.
  private struct Line<Key: Hashable> {
    private var queue = FairQueue<Key, Waiting>()
    private var backlog = Backlog()

    mutating func append(_ waiting: Waiting, of key: Key, _ limits: LoginLimits, now: Instant) -> LoginRefusal? {
      let own = queue.count(of: key)
      guard backlog.count < limits.maxWaiting, own < limits.maxWaitingOfPlace,
        backlog.admits(behind: (own + 1) * queue.clientCount, within: limits.wait, now: now)
      else { return .full }
      queue.append(waiting, of: key)
      backlog.added(now: now)
      return nil
    }

    mutating func takeAll(where isOver: (Check) -> Bool) -> [Check] {
      let taken = queue.takeAll { isOver($0.check) }
      backlog.dropped(taken.count)
      return taken.map(\.check)
    }

    mutating func takeNext(now: Instant) -> Waiting? {
      guard let next = queue.takeNext() else { return nil }
      backlog.started(now: now)
      return next
    }
  }

  private let limits: LoginLimits
  private var known = Line<LoginClient>()
  private var strangers = Line<String>()
  private var suspects = Line<String>()
  private var failures: BoundedCache<LoginClient, Failures>
  private var letIn: BoundedCache<LoginClient, Void>
  /// Places that a wrong password came from.
  private var suspected: BoundedCache<String, Void>

  init(_ limits: LoginLimits = .init()) {
    self.limits = limits
    failures = BoundedCache(capacity: limits.maxRemembered)
    letIn = BoundedCache(capacity: limits.maxRemembered)
    suspected = BoundedCache(capacity: limits.maxRemembered)
  }

  /// Nil where a password of this client may be looked at now.
  mutating func pause(of client: LoginClient, now: Instant) -> LoginRefusal? {
    guard let until = failures.get(client)?.pausedUntil, now < until else { return nil }
    return .paused(until - now)
  }

  /// - Returns: nil if the check waits from now on.
  mutating func append(_ check: Check, of client: LoginClient, now: Instant) -> LoginRefusal? {
    if let pause = pause(of: client, now: now) { return pause }
    if letIn.get(client) != nil { return known.append((client, check), of: client, limits, now: now) }
    if suspected.get(client.place) != nil {
      return suspects.append((client, check), of: client.place, limits, now: now)
    }
    return strangers.append((client, check), of: client.place, limits, now: now)
  }

  /// The check whose turn it is; with a refusal if a pause has begun since it came.
  mutating func takeNext(now: Instant) -> (check: Check, refusal: LoginRefusal?)? {
    guard let next = known.takeNext(now: now) ?? strangers.takeNext(now: now) ?? suspects.takeNext(now: now) else {
      return nil
    }
    return (next.check, pause(of: next.client, now: now))
  }

  mutating func takeAll(where isOver: (Check) -> Bool) -> [Check] {
    known.takeAll(where: isOver) + strangers.takeAll(where: isOver) + suspects.takeAll(where: isOver)
  }

  /// A client's password was found right or wrong.
  mutating func checked(_ client: LoginClient, isRight: Bool, now: Instant) {
    if isRight {
      failures.remove(client)
      letIn.set(client, ())
      return
    }
    suspected.set(client.place, ())
    let count = (failures.get(client)?.count ?? 0) + 1
    var pause = count < limits.maxFailures ? Duration.zero : limits.firstPause
    for _ in 0..<max(0, count - limits.maxFailures) where pause < limits.maxPause { pause *= 2 }
    failures.set(client, Failures(count: count, pausedUntil: now + min(pause, limits.maxPause)))
  }

  /// There are new passwords: what was wrong may be right.
  mutating func forgetFailures() {
    failures.removeAll()
    suspected.removeAll()
  }
}

// Checks passwords, and makes what new ones are checked against, beside the loop.
//
// A derivation costs a tenth of a second of CPU on purpose, and anybody may ask for one, so at most `maxRunning` run at
// a time, and others wait in a queue that keeps strangers behind those who belong here (`LoginQueue.swift`;
// CVE-2026-32588 is such an attack on Cassandra). A driver opens its connections all at once: checks of the same name
// and password are one, and its success is remembered for a minute under a keyed digest of both and of the stored hash,
// so that a changed password is asked for again at once. A name that is not known costs what one that is known costs.

import Base
import Crypto
import World

/// Loop-bound.
public final class PasswordChecker {
  public struct Configuration: Sendable {
    /// What new passwords cost.
    public var parameters = ScryptParameters.standard
    /// Checks at a time.
    var maxRunning = 2
    var logins = LoginLimits()
    /// Callers that wait for one check.
    var maxWaitersOfCheck = 4096
    /// Successes remembered.
    var maxRemembered = 1024
    var rememberedFor: Duration = .seconds(60)

    public init() {}
  }

  /// Sums since the start.
  public struct Counters: Sendable {
    public internal(set) var succeeded: UInt64 = 0
    public internal(set) var failed: UInt64 = 0
    public fileprivate(set) var overloaded: UInt64 = 0
    /// Derivations made.
    public fileprivate(set) var checks: UInt64 = 0
    /// Successes that were remembered.
    var remembered: UInt64 = 0
  }

  public typealias Completion = (Result<Bool, LoginRefusal>) -> Void

  private struct Check {
    var digest: [UInt8]
    var client: LoginClient
    /// The password and its alternatives.
    var forms: [[UInt8]]
    var stored: StoredPassword
    /// Nobody's password is checked, so that a stranger's name takes as long.
    var isDecoy: Bool
    var isCurrent: () -> Bool

    /// What its waiters stand under: each place waits for a check of its own.
    var id: [UInt8] { digest + client.place.utf8 }
  }

  /// What waits for its turn.
  private enum Work {
    case check(Check)
    case hash([UInt8], salt: [UInt8], Waiter<StoredPassword>)
  }

  private struct Waiter<Value> {
    var isAbandoned: () -> Bool
    var completion: (Result<Value, LoginRefusal>) -> Void
  }

  private struct Queued {
    var work: Work
    var since: Instant
  }

  public internal(set) var counters = Counters()
  /// What a stranger's name costs.
  var decoyParameters: ScryptParameters
  private let world: World
  private let configuration: Configuration
  /// This process' alone: what is remembered means nothing elsewhere.
  private let key: [UInt8]
  private let decoy: StoredPassword
  private var queue: LoginQueue<Queued>
  private var running = 0
  private var waiters: [[UInt8]: [Waiter<Bool>]] = [:]
  private var remembered: [[UInt8]: Instant] = [:]

  public init(world: World, configuration: Configuration = .init()) {
    self.world = world
    self.configuration = configuration
    queue = LoginQueue(configuration.logins)
    decoyParameters = configuration.parameters
    key = Self.random(32, world)
    decoy = StoredPassword(
      parameters: .standard, salt: Self.random(StoredPassword.saltBytes, world),
      hash: Self.random(StoredPassword.hashBytes, world))
  }

  private static func random(_ count: Int, _ world: World) -> [UInt8] {
    (0..<count).map { _ in UInt8(world.entropy.below(256)) }
  }

  /// There are new passwords: what was wrong may be right.
  func forgetFailures() { queue.forgetFailures() }

  /// Whether a password is right.
  /// - Parameters:
  ///   - alternatives: other forms of it, tried in turn as part of the same attempt. They must depend on it alone.
  ///   - place: where it comes from, as far as the client cannot choose. Clients of one place share its turns.
  ///   - stored: nil where nobody has this name.
  ///   - isCurrent: whether `stored` is still what it is to be checked against.
  ///   - isAbandoned: whether the client has given up. Then the check is refused instead of waiting on.
  ///   - completion: runs on the loop, once, possibly within the call.
  public func check(
    _ password: [UInt8], or alternatives: [[UInt8]] = [], of name: String, from place: String,
    against stored: StoredPassword?, isCurrent: @escaping () -> Bool = { true },
    isAbandoned: @escaping () -> Bool = { false }, completion: @escaping Completion
  ) {
    let client = LoginClient(name: name, place: place)
    let now = world.clock.now
    // Before all else: what is remembered must not tell who guesses that it was right.
    if let pause = queue.pause(of: client, now: now) { return refuse(pause, completion) }
    var costly = decoy
    costly.parameters = decoyParameters
    let check = Check(
      digest: digest(name, password, stored ?? decoy), client: client, forms: [password] + alternatives,
      stored: stored ?? costly, isDecoy: stored == nil, isCurrent: isCurrent)
    if isRemembered(check) {
      counters.succeeded += 1
      queue.checked(client, isRight: true, now: now)
      return completion(.success(true))
    }
    let waiter = Waiter(isAbandoned: isAbandoned, completion: completion)
    if let waiting = waiters[check.id] {
      guard waiting.count < configuration.maxWaitersOfCheck else { return refuse(.full, completion) }
      waiters[check.id]?.append(waiter)
      return
    }
    if let refusal = queue.append(Queued(work: .check(check), since: now), of: client, now: now) {
      return refuse(refusal, completion)
    }
    waiters[check.id] = [waiter]
    runNext()
  }

  /// Makes what a new password is checked against.
  /// - Parameter salt: nil for a random one.
  public func hash(
    _ password: [UInt8], salt: [UInt8]? = nil, from place: String, isAbandoned: @escaping () -> Bool = { false },
    completion: @escaping (Result<StoredPassword, LoginRefusal>) -> Void
  ) {
    let waiter = Waiter(isAbandoned: isAbandoned, completion: completion)
    let work = Work.hash(password, salt: salt ?? Self.random(StoredPassword.saltBytes, world), waiter)
    let now = world.clock.now
    if let refusal = queue.append(Queued(work: work, since: now), of: LoginClient(name: "", place: place), now: now) {
      return refuse(refusal, completion)
    }
    runNext()
  }

  /// Whether its password was found right a moment ago, and is still the user's.
  private func isRemembered(_ check: Check) -> Bool {
    guard !check.isDecoy, let until = remembered[check.digest], world.clock.now < until, check.isCurrent() else {
      return false
    }
    counters.remembered += 1
    return true
  }

  private func digest(_ name: String, _ password: [UInt8], _ stored: StoredPassword) -> [UInt8] {
    var message = ByteWriter()
    message.lengthPrefixed(name)
    message.lengthPrefixed(password)
    message.lengthPrefixed(stored.salt)
    message.lengthPrefixed(stored.hash)
    return hmacSHA256(key: key, message.bytes)
  }

  private func dropAbandoned() {
    let abandoned = queue.takeAll { queued in
      switch queued.work {
      case .check(let check): waiters[check.id]?.allSatisfy { $0.isAbandoned() } ?? true
      case .hash(_, _, let waiter): waiter.isAbandoned()
      }
    }
    for queued in abandoned { refuse(queued.work, .full) }
  }

  /// Under a CPU quota, a thread's nice value does not protect the event loop.
  private func maxRunning(now: Instant) -> Int {
    let areStreamsLate = world.scheduler.meter.longestWait(in: .loop, .streaming, now: now) > .milliseconds(50)
    return areStreamsLate ? 1 : configuration.maxRunning
  }

  private func runNext() {
    let now = world.clock.now
    while running < maxRunning(now: now), let (queued, refusal) = queue.takeNext(now: now) {
      world.scheduler.meter.noteWait(in: .passwords, .starting, since: queued.since, now: now)
      switch (queued.work, refusal) {
      case (_, let refusal?): refuse(queued.work, refusal)
      case (.check(let check), nil): run(check)
      case (.hash(let password, let salt, let waiter), nil): run(password, salt: salt, waiter.completion)
      }
    }
  }

  private func refuse(_ work: Work, _ refusal: LoginRefusal) {
    switch work {
    case .check(let check): refuse(check, refusal)
    case .hash(_, _, let waiter): refuse(refusal, waiter.completion)
    }
  }

  private func run(_ check: Check) {
    // Found right for another place meanwhile.
    if isRemembered(check) { return finish(check, isRight: true) }
    let matches: @Sendable () -> Bool = { [forms = check.forms, stored = check.stored] in
      forms.contains(where: stored.matches)
    }
    start(matches) { [self] isRight in
      if let isRight { finish(check, isRight: isRight && !check.isDecoy) } else { refuse(check, .full) }
    }
  }

  private func run(
    _ password: [UInt8], salt: [UInt8], _ completion: @escaping (Result<StoredPassword, LoginRefusal>) -> Void
  ) {
    let parameters = configuration.parameters
    let derive: @Sendable () -> StoredPassword? = {
      StoredPassword(password: password, salt: salt, parameters: parameters)
    }
    start(derive) { stored in completion(stored.flatMap(\.self).map { .success($0) } ?? .failure(.full)) }
  }

  /// - Parameter completion: given nil where the workers have no room.
  private func start<Value: Sendable>(
    _ work: @Sendable @escaping () -> Value, completion: @escaping (Value?) -> Void
  ) {
    running += 1
    counters.checks += 1
    do throws(WorkersRefused) {
      try world.workers.at(.starting).run(work) { [self] value in
        running -= 1
        dropAbandoned()
        completion(value)
        runNext()
      }
    } catch {
      running -= 1
      completion(nil)
    }
  }

  private func finish(_ check: Check, isRight: Bool) {
    // Another may stand there by now: what is not there any more is not remembered.
    if isRight, check.isCurrent() { remember(check.digest) }
    queue.checked(check.client, isRight: isRight, now: world.clock.now)
    for waiter in waiters.removeValue(forKey: check.id) ?? [] {
      if isRight { counters.succeeded += 1 } else { counters.failed += 1 }
      waiter.completion(.success(isRight))
    }
  }

  private func remember(_ digest: [UInt8]) {
    let now = world.clock.now
    if remembered.count >= configuration.maxRemembered { remembered = remembered.filter { $0.value > now } }
    if remembered.count >= configuration.maxRemembered { remembered.removeAll(keepingCapacity: true) }
    remembered[digest] = now + configuration.rememberedFor
  }

  private func refuse(_ check: Check, _ refusal: LoginRefusal) {
    for waiter in waiters.removeValue(forKey: check.id) ?? [] { refuse(refusal, waiter.completion) }
  }

  private func refuse<Value>(_ refusal: LoginRefusal, _ completion: (Result<Value, LoginRefusal>) -> Void) {
    if refusal == .full { world.scheduler.meter.noteShed(.starting) }
    counters.overloaded += 1
    completion(.failure(refusal))
  }
}

import Base
import Crypto
import Synchronization
import TestWorld
import Testing
import World

@testable import Access

/// Workers whose work is done when the test says so.
private final class HeldWorkers: Workers {
  var isFull = false
  private(set) var held: [() -> Void] = []

  func run<Value: Sendable>(
    _ work: @Sendable @escaping () -> Value, completion: @escaping (Value) -> Void
  ) throws(WorkersRefused) {
    if isFull { throw WorkersRefused() }
    held.append { completion(work()) }
  }

  func runOne() { held.removeFirst()() }
  func runAll() { while !held.isEmpty { runOne() } }
}

/// The file as the node's other side would read it.
private final class FileBox: Sendable {
  private let held = Mutex<Result<[UInt8], CredentialsFailure>>(.success([]))
  var result: Result<[UInt8], CredentialsFailure> {
    get { held.withLock { $0 } }
    set { held.withLock { $0 = newValue } }
  }
}

private final class LogList: LogSink {
  var events: [String] = []
  func write(level: LogLevel, event: String, facts: [(String, String)]) { events.append("\(level) \(event)") }
}

private struct Bench {
  let clock = TestClock()
  let timers: TestTimers
  let workers = HeldWorkers()
  let file = FileBox()
  let log = LogList()
  let authenticator: PasswordAuthenticator
  // Cheap, so that the tests are fast.
  static let parameters = ScryptParameters(cost: 16, blockSize: 1, parallelism: 1)

  init(_ configuration: PasswordChecker.Configuration = .init(), users: [String: String] = ["ada": "lovelace"])
    throws
  {
    timers = TestTimers(clock: clock)
    let absent = AbsentSeams()
    let world = World(
      clock: clock, timers: timers, entropy: TestEntropy(seed: 1), wire: absent, disk: absent, processes: absent,
      workers: workers, fetch: absent, tick: absent,
      spawner: Spawner(executor: LoopExecutor(isCurrent: { true }, wake: {}), timers: timers))
    let bytes = try Self.file(users)
    file.result = .success(bytes)
    authenticator = try PasswordAuthenticator(
      file: bytes, world: world, configuration: configuration, logger: Logger(sink: log), role: { _ in nil },
      read: { [file] in file.result })
  }

  static func file(_ users: [String: String]) throws -> [UInt8] {
    var credentials = Credentials()
    for (name, password) in users {
      let parameters = try #require(parameters)
      let stored = StoredPassword(
        password: [UInt8](password.utf8), salt: [UInt8](name.utf8) + [UInt8](repeating: 1, count: 8),
        parameters: parameters)
      credentials.set(name, try #require(stored))
    }
    return [UInt8](credentials.text.utf8)
  }

  /// Asks; the answer comes when the workers have run.
  func ask(_ name: String, _ password: String, from place: String = "10.0.0.1") -> Answer {
    let answer = Answer()
    authenticator.authenticate(name: name, password: [UInt8](password.utf8), from: place) { answer.result = $0 }
    return answer
  }

  final class Answer {
    var result: Result<Principal, AuthenticationFailure>?
    var name: String? { try? result?.get().name }
    var reason: AuthenticationFailure.Reason? {
      if case .failure(let failure) = result { failure.reason } else { nil }
    }
  }
}

@Suite struct AuthenticatorTests {
  @Test func tellsRightFromWrong() throws {
    let bench = try Bench()
    let right = bench.ask("ada", "lovelace")
    let wrong = bench.ask("ada", "byron")
    let stranger = bench.ask("eve", "lovelace")
    let empty = bench.ask("ada", "")
    #expect(right.result == nil, "never on the loop")
    bench.workers.runAll()
    #expect(right.name == "ada")
    for answer in [wrong, stranger, empty] { #expect(answer.reason == .badCredentials) }
    guard case .failure(let failure) = stranger.result else { return }
    #expect(failure.message == "Provided username eve and/or password are incorrect")
    #expect(bench.authenticator.counters.checks == 4, "a stranger costs what a user costs")
  }

  @Test func aDriversConnectionsCostOneCheck() throws {
    let bench = try Bench()
    let answers = (0..<100).map { _ in bench.ask("ada", "lovelace") }
    #expect(bench.workers.held.count == 1)
    bench.workers.runAll()
    #expect(answers.allSatisfy { $0.name == "ada" })
    #expect(bench.ask("ada", "lovelace").name == "ada", "remembered: answered at once")
    #expect(bench.authenticator.counters.checks == 1)
    // Not for ever, and no other password with it.
    _ = bench.ask("ada", "lovelace2")
    #expect(bench.workers.held.count == 1)
    bench.workers.runAll()
    bench.clock.advance(.seconds(61))
    let later = bench.ask("ada", "lovelace")
    #expect(later.result == nil)
    bench.workers.runAll()
    #expect(later.name == "ada")
  }

  @Test func failuresAreNotRemembered() throws {
    let bench = try Bench()
    for _ in 0..<3 {
      let answer = bench.ask("ada", "wrong")
      #expect(answer.result == nil)
      bench.workers.runAll()
      #expect(answer.reason == .badCredentials)
    }
    #expect(bench.authenticator.counters.checks == 3)
  }

  @Test func checksAreBounded() throws {
    var configuration = PasswordChecker.Configuration()
    configuration.logins.maxWaiting = 10
    configuration.logins.maxWaitingOfPlace = 4
    let bench = try Bench(configuration)
    let guesses = (0..<20).map { bench.ask("ada", "guess \($0)") }
    #expect(bench.workers.held.count == 2)
    #expect(guesses.count { $0.reason == .overloaded } == 14, "2 run, 4 of one place wait")
    let others = (0..<10).map { bench.ask("ada", "x", from: "10.0.1.\($0)") }
    #expect(others.count { $0.reason == .overloaded } == 4, "10 wait in all")
    bench.workers.runAll()
    #expect((guesses + others).allSatisfy { $0.result != nil })
    bench.workers.isFull = true
    #expect(bench.ask("ada", "lovelace", from: "10.0.0.2").reason == .overloaded)
    bench.workers.isFull = false
    let after = bench.ask("ada", "lovelace", from: "10.0.0.2")
    bench.workers.runAll()
    #expect(after.name == "ada")
  }

  /// Also the right password, even one that is remembered: else it could be guessed on.
  @Test func whoGuessesHasToPause() throws {
    let bench = try Bench()
    _ = bench.ask("ada", "lovelace")
    bench.workers.runAll()
    for guess in 0..<5 {
      _ = bench.ask("ada", "guess \(guess)")
      bench.workers.runAll()
    }
    guard case .failure(let failure) = bench.ask("ada", "lovelace").result else {
      Issue.record("let in")
      return
    }
    #expect(
      failure.message == "Too many wrong passwords for this user from your address; try again in 2 s")
    #expect(bench.ask("ada", "lovelace", from: "10.0.0.2").name == "ada")
    bench.clock.advance(.seconds(1))
    #expect(bench.ask("ada", "lovelace").name == "ada")
  }

  /// A fleet that starts is not held up by as many checks as it has machines.
  @Test func oneCheckDoesForManyPlaces() throws {
    let bench = try Bench()
    let answers = (0..<50).map { bench.ask("ada", "lovelace", from: "10.0.0.\($0)") }
    bench.workers.runAll()
    #expect(answers.allSatisfy { $0.name == "ada" })
    #expect(bench.authenticator.counters.checks == 2, "two were under way")
  }

  @Test func aChangedFileCountsAtOnce() throws {
    let bench = try Bench()
    _ = bench.ask("ada", "lovelace")
    bench.workers.runAll()
    bench.file.result = .success(try Bench.file(["ada": "countess", "bob": "builder"]))
    bench.timers.advance(.seconds(10))
    bench.workers.runAll()
    #expect(bench.log.events == ["info reloaded the credentials file"])
    let old = bench.ask("ada", "lovelace")
    let new = bench.ask("ada", "countess")
    bench.workers.runAll()
    #expect(old.reason == .badCredentials)
    #expect(new.name == "ada")

    // A file that is broken, empty or gone leaves what was there, and says so once.
    for result in [
      Result.success([UInt8]("ada:what".utf8)), .success([]), .failure(CredentialsFailure(line: 0, "gone")),
    ] {
      bench.file.result = result
      for _ in 0..<3 {
        bench.timers.advance(.seconds(10))
        bench.workers.runAll()
      }
    }
    #expect(bench.log.events.count { $0.hasPrefix("error") } == 3)
    let still = bench.ask("bob", "builder")
    bench.workers.runAll()
    #expect(still.name == "bob")
  }
}

/// Strangers ask for checks without end: who belongs here still comes in.
@Suite struct CrowdedDoorTests {
  @Test(arguments: [1, 80])
  func aKnownUserIsNextWhateverStrangersWait(addresses: Int) throws {
    let bench = try Bench()
    _ = bench.ask("ada", "lovelace")
    bench.workers.runAll()
    // What is remembered of that check does not help any more.
    bench.clock.advance(.seconds(3600))
    let strangers = (0..<80).map { bench.ask("name \($0)", "x", from: "10.0.0.\(1 + $0 % addresses)") }
    let ada = bench.ask("ada", "lovelace")
    // Two checks were under way.
    for _ in 0..<3 { bench.workers.runOne() }
    #expect(ada.name == "ada")
    bench.workers.runAll()
    #expect(strangers.allSatisfy { $0.result != nil && $0.name == nil })
  }

  @Test func aNewcomerFromElsewhereIsNextButOne() throws {
    let bench = try Bench()
    for index in 0..<80 { _ = bench.ask("name \(index)", "x", from: "10.0.0.9") }
    let ada = bench.ask("ada", "lovelace")
    for _ in 0..<4 { bench.workers.runOne() }
    #expect(ada.name == "ada")
  }
}

@Suite struct CredentialsTests {
  @Test func readsWhatItWrites() throws {
    let bytes = try Bench.file(["ada": "lovelace", "bob": "builder", "ü": "x"])
    let credentials = try Credentials([UInt8]("# who may come in\n\n".utf8) + bytes)
    #expect(credentials.users.keys.sorted() == ["ada", "bob", "ü"].sorted())
    #expect([UInt8](credentials.text.utf8) == bytes)
  }

  @Test(arguments: [
    "ada", "ada:N=16,r=1,p=1:AAAAAAAAAAA", ":N=16,r=1,p=1:AAAAAAAAAAA:AAAAAAAAAAAAAAAAAAAAAA",
    "ada:N=15,r=1,p=1:AAAAAAAAAAA:AAAAAAAAAAAAAAAAAAAAAA", "ada:N=16,r=1,p=1:AAAA:AAAAAAAAAAAAAAAAAAAAAA",
    "ada:N=16,r=1,p=1:AAAAAAAAAAA:AAAA", "ada:N=16,r=1,p=1:AAAAAAAAAAA:AAAAAAAAAAAAAAAAAAAAAA:more",
    "a\u{1}da:N=16,r=1,p=1:AAAAAAAAAAA:AAAAAAAAAAAAAAAAAAAAAA",
    "ada:N=16,r=1,p=1:AAAAAAAAAAA=:AAAAAAAAAAAAAAAAAAAAAA",
  ])
  func refusesABadLine(_ line: String) {
    #expect(throws: CredentialsFailure.self) { try Credentials([UInt8]("\n\(line)\n".utf8)) }
    do throws(CredentialsFailure) {
      _ = try Credentials([UInt8]("\n\(line)\n".utf8))
    } catch { #expect(error.line == 2) }
  }

  @Test(arguments: [
    ("seven77", "too short"), ("", "too short"), ("ääääääb", "too short"), ("Cassandra", "same as the user name"),
    ("cassandra", "same as the user name"),
  ])
  func refusesAWeakPassword(_ password: String, why: String) throws {
    let problem = Credentials.problem(withPassword: [UInt8](password.utf8), of: "cassandra")
    #expect(try #require(problem).contains(why))
  }

  @Test(arguments: ["eight888", "ääääääbb", "cassandra "])
  func takesAnyLongPassword(_ password: String) {
    #expect(Credentials.problem(withPassword: [UInt8](password.utf8), of: "cassandra") == nil)
  }

  @Test func refusesNamesTwiceAndFilesWithoutEnd() throws {
    let bytes = try Bench.file(["ada": "lovelace"])
    #expect(throws: CredentialsFailure(line: 2, "duplicate user ada")) { try Credentials(bytes + bytes) }
    #expect(throws: CredentialsFailure.self) {
      try Credentials([UInt8](repeating: 0x0A, count: Credentials.maxFileBytes + 1))
    }
  }
}

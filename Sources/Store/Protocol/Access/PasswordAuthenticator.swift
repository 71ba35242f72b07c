// Checks passwords against the cluster's roles, and a file of scrypt hashes for who is none, as Cassandra's
// PasswordAuthenticator does against its tables of bcrypt's. The file lets the first administrator in.

import Base
import Crypto
import World

/// How a role comes in.
public struct RoleLogin: Sendable {
  public var canLogIn: Bool
  /// Nil: the file's.
  public var password: StoredPassword?

  public init(canLogIn: Bool, password: StoredPassword?) {
    self.canLogIn = canLogIn
    self.password = password
  }
}

/// Loop-bound.
public final class PasswordAuthenticator: Authenticator {
  /// How often the file is read again.
  private static let readInterval = Duration.seconds(10)

  public var className: String { "org.apache.cassandra.auth.PasswordAuthenticator" }
  public var counters: PasswordChecker.Counters { checker.counters }
  public private(set) var credentials: Credentials
  /// Nil for whom is none: the file says.
  private let role: (_ name: String) -> RoleLogin?

  private let world: World
  private let checker: PasswordChecker
  private let logger: Logger
  private let read: @Sendable () -> Result<[UInt8], CredentialsFailure>
  private var reading: RepeatingTimer?
  private var isReading = false
  private var lastBytes: [UInt8]
  /// What was wrong with the file, as last logged.
  private var trouble: CredentialsFailure?

  /// - Parameters:
  ///   - file: the file's bytes, read by the caller.
  ///   - read: reads the file again; runs beside the loop.
  public init(
    file: [UInt8], world: World, configuration: PasswordChecker.Configuration = .init(), logger: Logger = .silent,
    role: @escaping (String) -> RoleLogin?, read: @escaping @Sendable () -> Result<[UInt8], CredentialsFailure>
  ) throws(CredentialsFailure) {
    credentials = try Credentials(file)
    lastBytes = file
    self.world = world
    checker = PasswordChecker(world: world, configuration: configuration)
    self.logger = logger
    self.role = role
    self.read = read
    reading = world.timers.every(Self.readInterval) { [weak self] in self?.reload() }
  }

  public func stop() { reading?.stop() }

  // MARK: Checks

  public func authenticate(
    name: String, password: [UInt8], from place: String,
    completion: @escaping (Result<Principal, AuthenticationFailure>) -> Void
  ) {
    guard password.count <= Credentials.maxPasswordBytes, Credentials.problem(withName: name) == nil else {
      checker.counters.failed += 1
      return completion(.failure(Self.refusal(name)))
    }
    let stored = stored(name)
    checker.decoyParameters = credentials.users.values.first?.parameters ?? .standard
    let isCurrent = { [self] in self.stored(name) == stored }
    checker.check(password, of: name, from: place, against: stored, isCurrent: isCurrent) {
      switch $0 {
      case .success(true): completion(.success(.role(name)))
      case .success(false): completion(.failure(Self.refusal(name)))
      case .failure(let refusal): completion(.failure(Self.refusal(refusal)))
      }
    }
  }

  private func stored(_ name: String) -> StoredPassword? {
    guard let role = role(name) else { return credentials.users[name] }
    return role.canLogIn ? role.password ?? credentials.users[name] : nil
  }

  /// In Cassandra's words (PasswordAuthenticator.java).
  private static func refusal(_ name: String) -> AuthenticationFailure {
    let shown = name.prefix(Credentials.maxNameBytes)
    return AuthenticationFailure(.badCredentials, "Provided username \(shown) and/or password are incorrect")
  }

  private static func refusal(_ refusal: LoginRefusal) -> AuthenticationFailure {
    let text =
      switch refusal {
      case .full: "Too many passwords are being checked; try again"
      case .paused(let left):
        "Too many wrong passwords for this user from your address; try again in \(left.components.seconds + 1) s"
      }
    return AuthenticationFailure(.overloaded, text)
  }

  // MARK: The file

  /// Reads the file now, rather than at the next of the regular times.
  public func reload() {
    guard !isReading else { return }
    isReading = true
    do throws(WorkersRefused) {
      try world.workers.run(read) { [self] result in
        isReading = false
        take(result)
      }
    } catch { isReading = false }
  }

  private func take(_ result: Result<[UInt8], CredentialsFailure>) {
    do throws(CredentialsFailure) {
      let bytes = try result.get()
      guard bytes != lastBytes || trouble != nil else { return }
      lastBytes = bytes
      let fresh = try Credentials(bytes)
      // As while somebody writes it in place.
      if fresh.users.isEmpty, !credentials.users.isEmpty {
        throw CredentialsFailure(line: 0, "the file lists no users")
      }
      trouble = nil
      if fresh == credentials { return }
      credentials = fresh
      checker.forgetFailures()
      logger.info("reloaded the credentials file", ["users": "\(credentials.users.count)"])
    } catch {
      // Said once, not each time.
      if trouble != error {
        logger.error("cannot reload the credentials file; keeping the previous credentials", ["why": "\(error)"])
      }
      trouble = error
    }
  }
}

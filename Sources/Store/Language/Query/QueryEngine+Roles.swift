// Runs statements about roles. A password is hashed beside the loop before anybody else hears of it.

import Access
import Base
import CQL
import Data

extension QueryEngine {
  /// Makes what a new password is checked against.
  public typealias HashPassword = ([UInt8], @escaping (Result<StoredPassword, LoginRefusal>) -> Void) -> Void

  func run(
    _ statement: RoleStatement, keyspace: String?, for principal: Principal,
    _ completion: @escaping (Result<QueryResult, QueryFailure>) -> Void
  ) throws(QueryFailure) {
    let plan = RolePlan(
      schema: schema, roles: metadata.snapshot.cluster.roles.withFirstAdministrator, authorizer: authorizer,
      principal: principal,
      keyspace: keyspace, allowsWeakPasswords: configuration.allowsWeakPasswords)
    switch try plan.outcome(of: statement) {
    case .nothing: completion(.success(.void))
    case .rows(let columns, let rows):
      let page = try Description.page((columns, rows), pageSize: nil, state: nil, epoch: epoch)
      completion(.success(QueryResult(.rows(page))))
    case .change(let change, let warnings):
      let warned = { (result: Result<QueryResult, QueryFailure>) in
        completion(result.map { QueryResult($0.body, warnings: $0.warnings + warnings) })
      }
      guard let password = statement.password else { return self.change(change, warned) }
      guard let hashPassword else { throw .invalid("Setting passwords is not supported on this node") }
      hashPassword(Array(password.utf8)) { [self] result in
        switch result {
        case .success(let stored): self.change(change.setting(password: stored.text), warned)
        case .failure: refuse(.request(.overloaded("too many passwords are being checked")), completion)
        }
      }
    }
  }

  /// As traces may show it: not with a password in it.
  static func shown(_ text: String) -> String {
    let words = text.lowercased().prefix(64).split(whereSeparator: \.isWhitespace)
    guard let first = words.first, ["create", "alter"].contains(first), words.contains("role") || words.contains("user")
    else { return text }
    return StatementText.withoutLiterals(text, maxBytes: text.utf8.count)
  }
}

extension RoleStatement {
  fileprivate var password: String? {
    switch self {
    case .create(_, let options, _), .alter(_, let options, _): options.password
    default: nil
    }
  }
}

extension SchemaChange {
  fileprivate func setting(password: String) -> SchemaChange {
    var change = self
    switch action {
    case .role(.create(let name, var options)):
      options.password = password
      change.action = .role(.create(name, options))
    case .role(.alter(let name, var options)):
      options.password = password
      change.action = .role(.alter(name, options))
    default: break
    }
    return change
  }
}

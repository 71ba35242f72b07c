// Steps that the tests of email and customers share.

import Base
import HTTP
import TestWeb
import TestWorld
import World

extension AccountBed {
  @discardableResult
  func staff(_ method: HTTPMethod, _ path: String, _ body: String = "") throws -> SiteAnswer {
    pass(.milliseconds(1))
    return try site.ask(method, path, token: site.token(subject: "sam", scopes: ["support", "operations"]), json: body)
  }

  @discardableResult
  func importCustomers(_ names: [String], query: String = "") throws -> JSON? {
    let lines = names.map { #"{"email":"\#($0)@example.org"}"# }
    return try staff(.post, "/customers/import?\(query)", lines.joined(separator: "\n")).json
  }

  /// - Returns: the code of the last email.
  @discardableResult
  func deliver(after duration: Duration) throws -> String {
    site.loop.drain()
    pass(duration)
    try deliver()
    return letterbox.code
  }

  func askForReset(_ email: String = "ada@example.org") throws {
    _ = try site.ask(.post, "/api/v1/password/letters", token: "", json: #"{"email":"\#(email)"}"#)
    site.loop.drain()
  }

  func resetPassword(code: String) throws -> Int {
    let json = #"{"code":"\#(code)","new_password":"difference engine"}"#
    return try site.ask(.put, "/api/v1/password/forgotten", token: "", json: json).status
  }
}

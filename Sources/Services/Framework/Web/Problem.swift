// Problem documents (RFC 9457): the one shape of every error the HTTP side gives.
//
// `type` is a URN of ours, stable for programs; `title` and `detail` are for people. Neither says anything of the
// inside: no paths, no statements, no stack.

import Base
import HTTP

/// An error as a client sees it.
public struct Problem: Error, Equatable, Sendable {
  public var status: Int
  /// The last part of its type, `urn:marquee:problem:<name>`.
  public var name: String
  public var title: String
  /// What was wrong this time; empty where the title says it all.
  public var detail: String
  /// The member of the request's JSON that is meant, as a JSON pointer (RFC 6901).
  public var pointer: String?
  /// Seconds after which trying again makes sense.
  public var retryAfterSeconds: Int?
  /// What else a program may need of it (RFC 9457, section 3.2).
  public var members: [JSON.Member]
  /// The value of WWW-Authenticate (RFC 6750 section 3), with 401 and 403.
  var challenge: String?
  /// The value of Allow, with 405.
  var allow: String?

  public init(
    _ status: Int, _ name: String, _ title: String, _ detail: String = "", pointer: String? = nil,
    retryAfterSeconds: Int? = nil, members: [JSON.Member] = []
  ) {
    self.status = status
    self.name = name
    self.title = title
    self.detail = detail
    self.pointer = pointer
    self.retryAfterSeconds = retryAfterSeconds
    self.members = members
  }

  public static let contentType = "application/problem+json"

  /// The schema of `json`.
  public static let kind = RouteField.Kind.object(
    [
      RouteField("type", .string, format: "uri"), RouteField("title", .string), RouteField("status", .integer),
      RouteField("detail", .string, isRequired: false), RouteField("pointer", .string, isRequired: false),
      RouteField("attempt_id", .string, format: "uuid", isRequired: false, "Of a manifest request, for its retry."),
      RouteField("streams", .array(of: .object([])), isRequired: false, "Those in use, if there are too many."),
    ], name: { "Problem" })

  /// For people.
  public var text: String { detail.isEmpty ? title : "\(title): \(detail)" }

  public var json: JSON {
    var members: [JSON.Member] = []
    members.reserveCapacity(5)
    members.append(JSON.Member("type", .string("urn:marquee:problem:" + name)))
    members.append(JSON.Member("title", .string(title)))
    members.append(JSON.Member("status", .integer(Int64(status))))
    if !detail.isEmpty { members.append(JSON.Member("detail", .string(detail))) }
    if let pointer { members.append(JSON.Member("pointer", .string(pointer))) }
    members += self.members
    return .object(members)
  }

  public var response: WebResponse {
    var response = WebResponse(status, contentType: Self.contentType, bytes: json.utf8)
    response.problem = ProblemSummary(self)
    response.head.add("Cache-Control", "no-store")
    if let retryAfterSeconds { response.head.add("Retry-After", String(retryAfterSeconds)) }
    if let challenge { response.head.add("WWW-Authenticate", challenge) }
    if let allow { response.head.add("Allow", allow) }
    return response
  }
}

extension Problem {
  public static func badRequest(_ detail: String, pointer: String? = nil) -> Problem {
    Problem(400, "request", "The request is malformed", detail, pointer: pointer)
  }

  public static var signedOut: Problem {
    Problem(403, "signed-out", "No longer signed in", "Sign in again with your email address and password.")
  }

  public static func notFound(_ detail: String = "") -> Problem {
    Problem(404, "not-found", "Not found", detail)
  }

  /// The request's conditions do not hold of what is there.
  public static var preconditionFailed: Problem {
    Problem(412, "precondition", "Precondition failed", "The If-Match or If-None-Match condition is not met.")
  }

  /// Something failed that is none of the client's doing.
  public static func inside(_ detail: String = "") -> Problem {
    Problem(500, "internal", "Internal server error", detail)
  }

  public static func busy(_ detail: String) -> Problem {
    Problem(503, "busy", "The node is busy", detail, retryAfterSeconds: 1)
  }
}

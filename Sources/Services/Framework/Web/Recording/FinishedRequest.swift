// What may be recorded of a request. URLs, bodies and headers can hold passes, passwords and email addresses, so none
// of their text is here.

import Base
import HTTP

struct FinishedRequest {
  var id: String
  var atMilliseconds: Int64
  var durationMicroseconds: Int64
  /// Nil if the request could not be parsed.
  var method: HTTPMethod?
  /// The route's pattern; empty if the request has reached no route.
  var pattern: String
  var operation: String
  var status: Int
  var account: UUID?
  /// The last part of the problem's type; empty if the response is no problem document.
  var problem = ""
  var cause = FailureCause()
}

struct FailureCause: Equatable {
  var text = ""
  /// The nodes that were down or slow, if the request lacked replicas.
  var replicas: [String] = []
}

/// The part of a `Problem` that may be recorded. It is a class, so that it adds one word to a response.
final class ProblemSummary {
  let name: String
  let text: String

  init(_ problem: Problem) {
    name = problem.name
    // The details of other problems may quote the request.
    text = problem.status >= 500 || problem.status == 401 ? problem.text : problem.title
  }
}

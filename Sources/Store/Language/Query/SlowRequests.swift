// The slowest requests of the last hour, a bounded number of them. Whoever reaches the admin port reads them, so they
// are shown without what clients' statements hold.

import Base
import CQL
import Coordinator
import Data

struct SlowRequest {
  /// Bytes of a statement's text that are shown.
  static let maxTextBytes = 1000

  var subject: RequestSubject
  var text: String
  /// Nil for the node's own requests.
  var client: ClientIdentity?
  var trace: RequestTrace?
  var outcome: RequestOutcome
  var microseconds: Int64
  /// Since the Unix epoch.
  var endedMicroseconds: Int64

  init(_ timing: RequestTiming, _ outcome: RequestOutcome, _ microseconds: Int64, _ endedMicroseconds: Int64) {
    subject = timing.subject
    text = StatementText.withoutLiterals(timing.subject.text, maxBytes: Self.maxTextBytes)
    trace = timing.trace
    self.outcome = outcome
    self.microseconds = microseconds
    self.endedMicroseconds = endedMicroseconds
  }

  var json: JSON {
    var members: [JSON.Member] = [
      JSON.Member(
        "ended_at", .string(CQLType.timestamp.text(of: Values.timestamp(milliseconds: endedMicroseconds / 1000)))),
      JSON.Member("microseconds", .integer(microseconds)), JSON.Member("outcome", .string("\(outcome)")),
      JSON.Member("operation", .string(subject.operation.rawValue)), JSON.Member("keyspace", .string(subject.keyspace)),
      JSON.Member("table", .string(subject.table)), JSON.Member("statement", .string(text)),
    ]
    if let client {
      members += [JSON.Member("role", .string(client.role)), JSON.Member("address", .string(client.address))]
    }
    if let trace {
      let events = trace.events.map { event in
        JSON.object([
          "microseconds": .integer(event.elapsedMicroseconds),
          "activity": .string(event.activity + (event.quoted.isEmpty ? "" : "…")),
        ])
      }
      members.append(JSON.Member("trace", .array(events)))
    }
    return .object(members)
  }
}

struct SlowRequests {
  private static let capacity = 32
  private static let lifetimeMicroseconds: Int64 = 3_600_000_000

  private let minMicroseconds: Int64
  private var requests: [SlowRequest] = []
  /// Faster ones are not worth adding, until the oldest has to go.
  private var floorMicroseconds: Int64 = 0
  private var oldestGoes = Int64.max

  /// - Parameter minMicroseconds: less is not slow, however few there are.
  init(minMicroseconds: Int64) { self.minMicroseconds = minMicroseconds }

  /// Whether a request of this duration that ends now is to be added.
  func admits(microseconds: Int64, wallMicroseconds: Int64) -> Bool {
    microseconds >= minMicroseconds && (microseconds >= floorMicroseconds || wallMicroseconds >= oldestGoes)
  }

  /// Adds one, in place of an old one or of the fastest where there are too many.
  mutating func add(_ request: SlowRequest) {
    requests.removeAll { $0.endedMicroseconds < request.endedMicroseconds - Self.lifetimeMicroseconds }
    if requests.count == Self.capacity, let fastest = requests.indices.min(by: isFaster) {
      requests.remove(at: fastest)
    }
    requests.append(request)
    floorMicroseconds = requests.count < Self.capacity ? 0 : requests.lazy.map(\.microseconds).min() ?? 0
    oldestGoes = (requests.lazy.map(\.endedMicroseconds).min() ?? 0) + Self.lifetimeMicroseconds
  }

  private func isFaster(_ a: Int, _ b: Int) -> Bool { requests[a].microseconds < requests[b].microseconds }

  /// The slowest first.
  func shown(wallMicroseconds: Int64) -> [JSON] {
    requests.filter { $0.endedMicroseconds >= wallMicroseconds - Self.lifetimeMicroseconds }
      .sorted { $0.microseconds > $1.microseconds }.map(\.json)
  }
}

// What becomes of a request that a node of the external store has not answered with a result.
//
// Only a request that is idempotent, or that certainly has not run, is sent again. A lightweight transaction that may
// have run ends as unknown, and its caller finds out by a serial read or by running it again.

import Coordinator
import Frames
import Ring
import Sessions

enum RequestKind {
  case read
  /// Its timestamp is the client's, so writing it twice is writing it once.
  case timestampedWrite
  /// The coordinator chooses its timestamp.
  case write
  case conditionalWrite

  var isIdempotent: Bool { self == .read || self == .timestampedWrite }
}

struct RetryPolicy {
  struct Decision: Equatable {
    var triesAnotherNode: Bool
    /// What the caller is told if it does not, or if no other node is left.
    var failure: QueryFailure
  }

  let kind: RequestKind
  let consistency: Consistency

  /// For a request that was sent, and may or may not have run.
  var unanswered: Decision { Decision(triesAnotherNode: kind.isIdempotent, failure: timeout) }

  /// Two serial reads would contend.
  var speculates: Bool { kind == .read && !consistency.isSerial }

  private var timeout: QueryFailure {
    switch kind {
    case .read, .timestampedWrite, .write: ExternalFailure.timedOut.queryFailure
    case .conditionalWrite: .request(.unknownOutcome(.serial, accepted: 0, required: 1))
    }
  }

  func decision(on error: ErrorMessage) -> Decision {
    func final(_ failure: QueryFailure) -> Decision { Decision(triesAnotherNode: false, failure: failure) }
    switch error.code {
    case .unavailable:
      // Nothing has run, and another coordinator may see more replicas.
      guard case .unavailable(_, let required, let alive) = error.details else { return unanswered }
      let failure = RequestFailure.unavailable(
        consistency, required: Int(required), alive: Int(alive), place: RequestFailure.externalPlace)
      return Decision(triesAnotherNode: true, failure: .request(failure))
    case .isBootstrapping:
      return Decision(triesAnotherNode: true, failure: ExternalFailure.unreachable("").queryFailure)
    case .overloaded where kind.isIdempotent:
      return Decision(triesAnotherNode: true, failure: .request(.overloaded(error.message)))
    case .overloaded, .serverError: return unanswered
    // With Paxos v1, a serial read also ends like this after it has lost to others for a second.
    case .readTimeout where kind == .read && consistency.isSerial: return unanswered
    // The replicas are at fault, and another coordinator would wait for the same ones.
    case .readTimeout, .readFailure, .writeTimeout, .writeFailure, .cdcWriteFailure, .casWriteUnknown, .truncateError:
      return final(timeout)
    // An answer that cannot be decoded comes as this too, so the request may have run.
    case .protocolError: return final(kind == .conditionalWrite ? timeout : .protocolViolation(error.message))
    case .unauthorized: return final(ExternalFailure.permission(error.message).queryFailure)
    case .authenticationError: return final(ExternalFailure.credentials(error.message).queryFailure)
    case .syntaxError: return final(.syntax(error.message))
    case .invalid:
      // A node may not have heard of a schema change yet.
      let failure = QueryFailure.invalid(error.message)
      return Decision(triesAnotherNode: failure.saysSchemaIsMissing, failure: failure)
    case .alreadyExists, .functionFailure: return final(.invalid(error.message))
    case .configError: return final(.configuration(error.message))
    case .unprepared: return final(.server(error.message))
    }
  }
}

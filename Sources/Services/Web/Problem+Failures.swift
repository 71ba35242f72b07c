// What failures are as problems. Each type says it for itself, a service's in that service's room; here stand those
// from below the services.

import HTTP
import Query
import World

/// A failure with words for clients.
public protocol ProblemConvertible: Error {
  var problem: Problem { get }
}

extension Problem: ProblemConvertible {
  public var problem: Problem { self }

  /// Whatever a handler threw. What says nothing of itself is the node's fault, and its words stay inside.
  public init(_ error: any Error) {
    self = error as? Problem ?? (error as? any ProblemConvertible)?.problem ?? .inside()
  }
}

/// What the parser refused.
extension HTTPRefusal: ProblemConvertible {
  public var problem: Problem { Problem(status, "request", ResponseHead.reason(status), reason) }
}

/// What the store says, without its words: they may hold data.
extension QueryFailure: ProblemConvertible {
  public var problem: Problem {
    if saysSchemaIsMissing {
      Problem(
        503, "no-keyspace", "The services' tables are missing, or of an older release",
        "\(message). After an upgrade the cluster adds what is missing within seconds. Otherwise an operator runs:"
          + " marquee schema apply",
        retryAfterSeconds: 10)
    } else if lacksReplicas {
      Problem(503, "unavailable", "Too few replicas", "Too few nodes that hold the data answer.", retryAfterSeconds: 1)
    } else if isOverloaded {
      .busy("The store takes no more requests for a moment.")
    } else {
      .inside("The store refused a statement.")
    }
  }
}

/// What the disk said, without its paths.
extension DiskFailure: ProblemConvertible {
  public var problem: Problem {
    switch self {
    case .badPath, .notFound, .notDirectory, .isDirectory: .notFound()
    case .exists: Problem(409, "exists", "It is there already")
    case .full: Problem(507, "disk-full", "The node's disk is full", "Another node may have room.")
    case .busy: .busy("Too many file operations are waiting.")
    case .tooShort, .system: .inside("A file operation failed.")
    }
  }
}

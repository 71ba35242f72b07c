// How long viewers have waited for their manifests, with all tries, before and after the loss of a datacenter. The
// times are virtual, so they count round trips and do not depend on the machine.

import Base

struct StartTimes {
  enum Kind: String, CaseIterable {
    case film = "films with all up"
    case episode = "episodes with all up"
    case atSurvivor = "starts after the loss, at the other datacenters"
    /// The viewer first asks a node that has lost power, and waits for its own timeout.
    case atLostNode = "starts after the loss, first at a lost node"
  }

  /// Four round trips between datacenters. A start must take fewer.
  private static let maxMedianMilliseconds: Int64 = 280
  private static let maxP99MillisecondsAfterLoss: Int64 = 1_500

  private var waits: [Kind: [Duration]] = [:]
  private var failures: [Kind: Int] = [:]

  /// - Parameter hasFailed: at a node that is up, whether the first try did. Otherwise, whether all did.
  mutating func add(_ wait: Duration, _ kind: Kind, hasFailed: Bool) {
    waits[kind, default: []].append(wait)
    if hasFailed { failures[kind, default: 0] += 1 }
  }

  var figures: [String] {
    Kind.allCases.map { kind in
      let percentiles = [50, 90, 99].map { "p\($0) \(percentile($0, of: kind)) ms" }.joined(separator: ", ")
      return "\(kind.rawValue): \(waits[kind]?.count ?? 0), \(percentiles), \(failures[kind] ?? 0) failed"
    }
  }

  var problems: [String] {
    var problems: [String] = []
    for kind in [Kind.film, .episode] where percentile(50, of: kind) > Self.maxMedianMilliseconds {
      problems.append("\(kind.rawValue) cross datacenters more than three times")
    }
    if percentile(99, of: .atSurvivor) > Self.maxP99MillisecondsAfterLoss {
      problems.append("starts wait for the lost datacenter")
    }
    if let count = failures[.atSurvivor] { problems.append("\(count) starts have failed at the other datacenters") }
    return problems
  }

  private func percentile(_ percent: Int, of kind: Kind) -> Int64 { waits[kind]?.percentile(percent) ?? 0 }
}

extension [Duration] {
  /// In milliseconds.
  func percentile(_ percent: Int) -> Int64 {
    isEmpty ? 0 : sorted()[(count * percent + 99) / 100 - 1].wholeMilliseconds
  }
}

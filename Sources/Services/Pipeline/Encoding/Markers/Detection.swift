// What was detected in one video, and what editors have decided about it.

import Base
import Intros
import Titles

struct Detection {
  /// An acceptance holds for a new encode whose result is this close.
  private static let slackMilliseconds: Int64 = 1000

  /// Nil if it was never analysed.
  var results: [ListedMarker]?
  var decisions: [ListedMarker] = []
  var problem: String?

  /// A dismissal holds for all later encodes.
  func markers(ofEncode jobID: UUID?) -> [ListedMarker] {
    Section.Kind.allCases.compactMap { kind -> ListedMarker? in
      let decision = decisions.first { $0.marker.kind == kind.rawValue }
      if let decision, decision.jobID == jobID { return decision }
      guard var result = results?.first(where: { $0.marker.kind == kind.rawValue && $0.jobID == jobID }) else {
        return nil
      }
      if let decision, decision.state == .dismissed || Self.areClose(decision.marker, result.marker) {
        result.state = decision.state
      }
      return result
    }
  }

  /// New results, with those that were sure in the same encode in place of theirs.
  func keepingSureResults(among new: [ListedMarker], ofEncode jobID: UUID) -> [ListedMarker] {
    let sure = (results ?? []).filter { $0.state == .detected && $0.jobID == jobID }
    return sure + new.filter { one in !sure.contains { $0.marker.kind == one.marker.kind } }
  }

  /// It may be of an encode that has been replaced.
  var hasProposal: Bool { markers(ofEncode: results?.first?.jobID).contains { $0.state == .proposed } }

  private static func areClose(_ one: Marker, _ other: Marker) -> Bool {
    abs(one.fromMilliseconds - other.fromMilliseconds) <= slackMilliseconds
      && abs(one.toMilliseconds - other.toMilliseconds) <= slackMilliseconds
  }
}

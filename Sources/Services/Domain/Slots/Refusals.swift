// Why a device gets no slot, or loses it.

import AccountRecords
import Base
import Web

enum StreamRefusal: ProblemConvertible, Equatable {
  /// As many play as the plan has.
  case full([PlayingStream])
  /// It was ended, or its time has run out and another has its place.
  case ended
  /// The account has a smaller plan by now.
  case planChanged
  /// The session that asks was ended.
  case signedOut
  /// A metered stream has been served all its bytes.
  case budgetSpent
  /// The request came late, and would end a stream that its device has begun since.
  case superseded
  /// It was begun without a quorum, which is back.
  case unconfirmed

  var problem: Problem {
    switch self {
    case .full(let streams):
      Problem(
        409, "streams", "Too many concurrent streams",
        "All of the plan's streams are in use. End one of those listed with DELETE /api/v1/streams/{stream_id}.",
        members: [JSON.Member("streams", .array(streams.map(\.json)))])
    case .ended: Problem(409, "stream-ended", "The stream has ended", "Request a new manifest.")
    case .planChanged:
      Problem(409, "plan-changed", "The plan was downgraded", "Request a new manifest.")
    // Players answer this type with a new manifest request, and go on where they were.
    case .unconfirmed: Problem(409, "plan-changed", "The plan must be checked again", "Request a new manifest.")
    case .signedOut: .signedOut
    case .superseded:
      Problem(
        409, "superseded", "This device has begun another stream",
        "Request the manifest again, and keep the connection open.")
    case .budgetSpent: Problem(403, "stream-budget", "The stream's byte budget is spent", "Request a new manifest.")
    }
  }
}

enum DownloadRefusal: ProblemConvertible, Equatable {
  /// The account has as many as the plan has.
  case full([Download])
  case notInPlan
  /// This device has none by this id (any more).
  case gone
  /// So many were given back lately that their addresses would do for more than the plan has; milliseconds until the
  /// first of these ends.
  case tooMany(waitMilliseconds: Int64)

  var problem: Problem {
    switch self {
    case .full(let downloads):
      Problem(
        409, "downloads", "Too many downloads",
        "The plan's limit is reached. Remove one of those listed with DELETE /api/v1/downloads/{download_id}.",
        members: [JSON.Member("downloads", .array(downloads.map(\.json)))])
    case .notInPlan:
      Problem(403, "plan-downloads", "The plan does not include downloads", "Choose a plan that does.")
    case .tooMany(let milliseconds):
      Problem(
        429, "downloads-returned", "Too many downloads were removed recently",
        "Wait until their media URLs expire. See Retry-After.",
        retryAfterSeconds: Int(milliseconds / 1000) + 1)
    case .gone:
      Problem(
        404, "no-download", "This device has no such download",
        "It has expired or was removed. Download the title again.")
    }
  }
}

extension AccountRecord {
  /// - Throws: if the calling session has ended.
  func check(_ sessionID: UUID?) throws(StreamRefusal) {
    if let sessionID, !signIns.contains(where: { $0.id == sessionID }) { throw .signedOut }
  }
}

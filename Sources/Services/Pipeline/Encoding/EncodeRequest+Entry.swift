// What a request for an encode changes in the catalogue. That is stored before the job, so that no node publishes the
// video without it.

import Base
import Titles

extension EncodeRequest {
  /// Whether `entryPatch` can be anything but nil. Otherwise the catalogue need not be read.
  func mayChangeEntry(hasVideo: Bool, isExposed: Bool) -> Bool {
    rating != nil || (!hasVideo && (isExposed || publishes != nil))
  }

  /// - Parameters:
  ///   - entry: the film's or the episode's; nil if the catalogue lacks the ID.
  ///   - hasVideo: whether the ID has a published encode. That plays even without an entry.
  /// - Returns: a merge patch of the entry; nil if it stays as it is.
  func entryPatch(for entry: Title?, hasVideo: Bool, isExposed: Bool) -> JSON? {
    var state: PublicationState?
    if !hasVideo, entry == nil, !(publishes ?? !isExposed) { state = .draft }
    if !hasVideo, entry?.state == .draft, publishes == true { state = .live }
    guard state != nil || rating != nil else { return nil }
    let name = entry == nil ? (title ?? videoID) : nil
    return .present([
      "title": name.map(JSON.string), "maturity_rating": rating.map(JSON.string),
      "state": state.map { JSON.string($0.rawValue) },
    ])
  }
}

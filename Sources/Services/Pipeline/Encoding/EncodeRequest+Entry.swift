// What a request for an encode changes in the catalogue. That is stored before the job, so that no node publishes the
// video without it.

import Base
import Titles
import Viewers
import Web

extension EncodeRequest {
  /// Whether `entryPatch` can be anything but nil. Otherwise the catalogue need not be read.
  func mayChangeEntry(hasVideo: Bool, isExposed: Bool) -> Bool {
    rating != nil || (!hasVideo && (isExposed || publishes != nil))
  }

  /// - Parameters:
  ///   - entry: the film's or the episode's; nil if the catalogue lacks the ID.
  ///   - hasVideo: whether the ID has a published encode. That plays even without an entry.
  /// - Throws: if the rating would open the old video to younger viewers.
  /// - Returns: a merge patch of the entry; nil if it stays as it is.
  func entryPatch(for entry: Title?, hasVideo: Bool, isExposed: Bool) throws(Problem) -> JSON? {
    if hasVideo, let rating, let old = entry?.rating, entry?.state == .live,
      Maturity(rating: rating) < Maturity(rating: old)
    {
      throw Problem(
        409, "milder-rating", "The rating is milder than that of the published video",
        "That video plays until this encode replaces it. Encode without a rating, then run marquee title edit.")
    }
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

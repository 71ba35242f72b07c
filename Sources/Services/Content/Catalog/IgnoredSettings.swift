// Settings that would have no effect. Edits and imports refuse them, and so an export leaves them out.

import Base
import Titles
import Web

extension Title {
  /// Viewers are shown the series' values of these.
  private static let seriesFields = [
    "type", "release_year", "genres", "cast", "directors", "trailer_id", "popularity", "markers", "original_title",
    "aliases",
  ]

  /// A stored value may stay, or be cleared.
  /// - Parameter seriesID: nil unless it is an episode.
  func refuseIgnoredSettings(since old: Title?, seriesID: String?) throws(Problem) {
    if old?.isAnnounced != true, hasIgnoredAnnouncement(isEpisode: seriesID != nil) {
      throw .badRequest("Only an episode with a release date can be announced.", pointer: "/is_announced")
    }
    guard let seriesID else { return }
    let ignored = seriesFieldsWithValues
    guard !ignored.isEmpty, let name = changedMembers(since: old ?? .blank).first(where: ignored.contains) else {
      return
    }
    throw .badRequest("An episode has no \(name) of its own. Set that on its series, \(seriesID).", pointer: "/\(name)")
  }

  /// The JSON of a title as editors see it, without what an import into another cluster would refuse.
  var exportedJSON: JSON {
    var ignored = seriesID == nil ? [] : seriesFieldsWithValues
    if hasIgnoredAnnouncement(isEpisode: seriesID != nil) { ignored.append("is_announced") }
    return .object(apiMembers.filter { !ignored.contains($0.key) })
  }

  private var seriesFieldsWithValues: [String] { changedMembers(since: .blank).filter(Self.seriesFields.contains) }

  private func hasIgnoredAnnouncement(isEpisode: Bool) -> Bool {
    isAnnounced && (!isEpisode || liveFromMilliseconds == nil)
  }
}

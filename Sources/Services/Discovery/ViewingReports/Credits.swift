// Which title and licensor a viewing counts for, also after the title was deleted.

import Base
import Titles

struct Credits {
  let shelf: Shelf
  let purged: [String: DeletedTitle]

  private func title(_ id: String) -> Title? { shelf[id]?.card?.title ?? purged[id]?.title }

  /// The rows that a viewing counts in.
  func keys(_ creditedID: String, _ country: String, _ day: Int64) -> [ReportKey] {
    let date = CivilTime.dateText(days: day)
    let credit = Credit(id: creditedID)
    let playedID = credit.episodeID ?? credit.videoID
    let videoID = shelf.series(of: playedID) ?? purged[playedID]?.seriesID ?? credit.videoID
    let own = title(playedID)?.licensor(in: country, on: date)
    let licensor = own ?? title(videoID)?.licensor(in: country, on: date) ?? ""
    return [
      ReportKey(), ReportKey(grouping: .title, videoID: videoID), ReportKey(grouping: .licensor, licensor: licensor),
      ReportKey(grouping: .country, country: country), ReportKey(grouping: .day, day: date),
      ReportKey(grouping: .statement, licensor: licensor, videoID: videoID, country: country),
    ]
  }

  func row(_ key: ReportKey, _ figures: ViewingFigures) -> ViewingReport.Row {
    func label(_ text: String) -> String? { text.isEmpty ? nil : text }
    return ViewingReport.Row(
      licensor: label(key.licensor), videoID: label(key.videoID), title: title(key.videoID)?.title,
      country: label(key.country), day: label(key.day), figures: figures)
  }
}

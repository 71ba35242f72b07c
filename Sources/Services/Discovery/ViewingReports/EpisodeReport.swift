// The audience of a series' episodes, as JSON and as CSV.

import Base
import Records
import Titles
import Web

struct EpisodeReport: APIObject {
  struct Series: APIObject {
    static var blank: Self { Self() }
    var videoID = ""
    var title = ""
    var viewers = 0

    mutating func list(_ field: inout APIFields) {
      field("video_id", &videoID)
      field("title", &title)
      field("viewers", &viewers, "Profiles that began any episode.")
    }
  }

  struct Episode: APIObject {
    static var blank: Self { Self() }
    var id = ""
    var label = ""
    var title = ""
    var viewers = 0
    var completions = 0
    var continued = 0
    var left: [Int] = []

    mutating func list(_ field: inout APIFields) {
      field("episode_id", &id)
      field("episode", &label, "Such as S4:E5.")
      field("title", &title)
      field("viewers", &viewers, "Profiles that began it.")
      field("completions", &completions, "Those of them that reached its end or its credits.")
      field("continued", &continued, "Those of them that also began the next episode.")
      field("left", &left, "For each twentieth of its length, the others whose furthest position is in it.")
    }
  }

  static var blank: Self { Self() }
  var asOfMilliseconds: Int64?
  var rowsRead = 0
  var series: [Series] = []
  var episodes: [Episode] = []

  mutating func list(_ field: inout APIFields) {
    field("as_of_ms", &asOfMilliseconds, "When the history was read. Absent until the report is ready.")
    field("rows_read", &rowsRead)
    field("series", &series, "The named one, or else the 1,000 with the most viewers.")
    field("episodes", &episodes, "The named series' playable or watched ones, in order.")
  }

  fileprivate var csvLines: [String] {
    guard let first = series.first, !episodes.isEmpty else {
      return [CSVWriter.header(Series.fields.map(\.name))] + series.map { CSVWriter.row($0.apiMembers.map(\.value)) }
    }
    let width = 100 / EpisodeAudiences.steps
    let steps = stride(from: 0, to: 100, by: width).map { "left_at_\($0)_to_\($0 + width)_percent" }
    let header = CSVWriter.header(["video_id"] + Episode.fields.map(\.name).dropLast() + steps)
    return [header]
      + episodes.map {
        CSVWriter.row([.string(first.videoID)] + $0.apiMembers.flatMap { $0.value.array ?? [$0.value] })
      }
  }
}

/// Loop-bound.
struct EpisodeReportRoute {
  private static let maxSeries = 1000
  private static let operation = Operation<NoContent, EpisodeReport>(
    .get, "/reports/episodes", access: .operations, listener: .admin, name: "episodeReport",
    summary: "Reports the audience of each episode of a series, and where in it viewers leave.",
    query: [
      RouteField("series", .string, isRequired: false, "Its video_id. Without it, the most watched series are listed."),
      .reportFormat,
    ],
    answers: [
      (200, "The report."), (202, "The history is being read. Repeat the request in a second."),
      (404, "No such series."),
    ])

  let audiences: SlowReport<EpisodeAudiences>
  let shelf: Shelf

  var route: Route {
    Self.operation.rawRoute { request in
      let isCSV = try request.query.wantsCSV()
      let series = try request.query.optional("series").map { try self.series($0.text()) }
      let state = try await audiences.state()
      var report = EpisodeReport(rowsRead: state.itemsRead)
      guard let counted = state.value else { return WebResponse(report, status: 202) }
      report.asOfMilliseconds = state.beganMilliseconds
      let ids = series.map { [$0.id] } ?? counted.viewers.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.map(\.key)
      report.series = ids.prefix(Self.maxSeries).map {
        EpisodeReport.Series(videoID: $0, title: shelf[$0]?.card?.title.title ?? $0, viewers: counted.viewers[$0] ?? 0)
      }
      let released = (series?.episodes ?? []).filter {
        counted.episodes[$0.id] != nil || shelf.decision(on: $0.id, for: nil).isPlayable
      }
      report.episodes = released.map { episode in
        let counts = counted.episodes[episode.id] ?? EpisodeAudiences.Counts()
        return EpisodeReport.Episode(
          id: episode.id, label: episode.label, title: episode.title, viewers: counts.viewers,
          completions: counts.completions, continued: counts.continued, left: counts.left)
      }
      return isCSV ? WebResponse(csvLines: report.csvLines, name: "episodes") : WebResponse(report)
    }
  }

  private func series(_ id: String) throws(Problem) -> Title {
    guard shelf.isWhole else { throw Shelf.notReady }
    guard let series = shelf[id]?.card?.title, series.isSeries else {
      throw Problem(404, "no-title", "No such series", "Use the ID of a title whose type is series.")
    }
    return series
  }
}

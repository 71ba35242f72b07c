// Events over HTTP, and what operators read of them.

import Base
import Titles
import Viewers
import Web

extension EventService: Service {
  private static let maxShown = 200

  public static let getChart = Operation<NoContent, ChartReport>(
    .get, "/charts/{region}", access: .operations, listener: .admin, name: "chart",
    summary: "Lists the most played titles in a country or worldwide, with each count's margin of error.",
    command: ["top"], answers: [(200, "The titles that at least three accounts have watched, most played first.")])
  public static let getQuality = Operation<NoContent, APIList<QualityTotals>>(
    .get, "/quality", access: .operations, listener: .admin, name: "quality",
    summary: "Returns playback quality totals from player events.",
    query: [
      RouteField("by", .oneOf(Quality.groups + ["edge", "hour"]), option: .omitted),
      RouteField("hours", .integer, "Number of recent hours to include: up to 744, or 168 by edge.", option: .omitted),
      RouteField("video_id", .string, isRequired: false, "Only this title.", option: .named("--video-id", value: "ID")),
    ], answers: [(200, "The totals, most starts first, or in time order when grouped by hour.")])

  public var routes: [Route] {
    [
      Route(
        .post, "/api/v1/playback/events", access: .profile, lookup: .remembered, priority: .browsing,
        operation: "playbackEvents",
        summary: "Records a batch of player events. Send one about every minute. Retries are safe.",
        body: .request(EventBatch.self),
        answers: [(204, "The events will be counted once."), (429, "The account is sending too many events.")]
          + Profile.refusals
      ) { request in
        try await self.saveEvents(of: request, isHeartbeat: false)
        // This may be the player's last request. If the write fails, a job retries it.
        try? await self.recorder?.save(request.json["playback_session_id"].uuid())
        return WebResponse(204)
      },
      Self.getChart.route { request, _ in
        let isKnown = [Chart.world, Chart.nowhere].contains(request.parameters["region"])
        let region = request.parameter("region")
        return self.chart(try isKnown ? region.text() : region.country())
      },
      Self.getQuality.route { request, _ in APIList(try await self.sums(request.query)) },
    ]
  }

  private func chart(_ region: String) -> ChartReport {
    let sampled = popularity.decayed[region]?.sampled ?? 1
    let places = (shelf.charts[region]?.top ?? []).map { place in
      ChartReport.Entry(
        videoID: place.videoID, title: shelf[place.videoID]?.card?.title.title ?? "", plays: place.plays,
        margin: PlaySample.margin(of: place.plays, sampled: sampled))
    }
    return ChartReport(sampled: sampled, top: places)
  }

  private func sums(_ query: RequestValue) async throws -> [QualityTotals] {
    let group = try query["by"].oneOf(Quality.groups + ["edge", "hour"])
    let hours = try query["hours"].integer(in: 1...(group == "edge" ? 168 : 744))
    let videoID = try query.optional("video_id")?.identifier()
    var sums: [String: QualitySums] = [:]
    for credit in videoID.map(credits(of:)) ?? [nil] {
      for (name, part) in try await quality.sums(by: group, hours: hours, of: credit) {
        sums[group == "video_id" ? titleID(ofCredit: name) : name, default: QualitySums()].add(part)
      }
    }
    let ordered = sums.sorted {
      group == "hour" ? $0.key < $1.key : ($1.value[.starts], $0.key) < ($0.value[.starts], $1.key)
    }
    return ordered.prefix(Self.maxShown).map { QualityTotals(name: $0, sums: $1) }
  }

  private func credits(of videoID: String) -> [Credit?] {
    let own = [videoID] + shelf.episodesWithLicensors(of: videoID)
    let inSeries = shelf.series(of: videoID).map { [Credit($0, episodeID: videoID)] } ?? []
    return own.map { Credit($0) } + inSeries
  }

  private func titleID(ofCredit id: String) -> String {
    let videoID = Credit(id: id).videoID
    return shelf.series(of: videoID) ?? videoID
  }
}

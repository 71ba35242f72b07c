// Events over HTTP, and what operators read of them.

import Base
import Titles
import Web

extension EventService: Service {
  private static let maxShown = 200

  public var routes: [Route] {
    [
      Route(
        .post, "/api/v1/playback/events", access: .profile, lookup: .remembered, importance: .browsing,
        operation: "playbackEvents", summary: "Takes a player's events, about a minute's at a time. May be sent again.",
        body: .json(EventBatch.fields),
        answers: [(204, "They will be counted, once."), (429, "The account sends too many.")] + Profile.refusals
      ) { request in
        try await self.take(request)
        return WebResponse(204)
      },
      Route(
        .get, "/charts/{region}", access: .operations, listener: .admin, operation: "chart",
        summary: "What is played most in a country, or in the world, with the margin of each count.",
        answers: [(200, "The most played first.")], result: .json([])
      ) { request in
        let isKnown = [Chart.world, Chart.nowhere].contains(request.parameters["region"])
        let region = request.parameter("region")
        return WebResponse(json: self.chart(try isKnown ? region.text() : region.country()))
      },
      Route(
        .get, "/quality", access: .operations, listener: .admin, operation: "quality",
        summary: "Sums of players' events.",
        query: [
          RouteField("by", .oneOf(Quality.groups + ["hour"])), RouteField("hours", .integer, "The last ones."),
          RouteField("video_id", .string, isRequired: false),
        ], answers: [(200, "Those with the most starts first; hours in order.")], result: .json([])
      ) { request in WebResponse(json: try await self.sums(request.query)) },
    ]
  }

  private func chart(_ region: String) -> JSON {
    let sampled = popularity.decayed[region]?.sampled ?? 1
    let places = (shelf.charts[region]?.top ?? []).map { place in
      JSON.object([
        "video_id": .string(place.videoID), "title": .string(shelf[place.videoID]?.card?.title.title ?? ""),
        "plays": .number(place.plays), "margin": .number(PlaySample.margin(of: place.plays, sampled: sampled)),
      ])
    }
    return .object(["sampled": .number(sampled), "top": .array(places)])
  }

  private func sums(_ query: RequestValue) async throws -> JSON {
    let group = try query["by"].oneOf(Quality.groups + ["hour"])
    let sums = try await quality.sums(
      by: group, hours: query["hours"].integer(in: 1...168), of: query.optional("video_id")?.identifier())
    let ordered = sums.sorted {
      group == "hour" ? $0.key < $1.key : ($1.value[.starts], $0.key) < ($0.value[.starts], $1.key)
    }
    let lines = ordered.prefix(Self.maxShown).map { name, sums in
      let figures = QualitySums.Figure.allCases.map { JSON.Member($0.rawValue, .integer(sums[$0])) }
      return JSON.object(["name": .string(name)]).adding(figures)
    }
    return .object(["sums": .array(lines)])
  }
}

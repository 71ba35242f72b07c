// Editors list a title's markers, ask for their detection, and accept or dismiss the results.

import Base
import Intros
import Sessions
import Titles
import Web

public struct MarkerRoutes {
  private static let path = "/api/v1/catalog/{video_id}/markers"
  private static let videosPerRead = 64
  private static let delay = "A change takes a few seconds to reach every node."
  private static let refusals = [
    (404, "There is no such title."), (503, "Too few nodes are up, or the catalogue is loading."),
  ]

  let context: EncodingContext

  public static let list = Operation<NoContent, APIList<VideoMarkers>>(
    .get, path, access: .content, name: "markers",
    summary: "Lists the markers of a film, an episode or all episodes of a series, with the proposals.",
    command: ["marker", "list"], answers: [(200, "The markers of each encoded video.")] + refusals)
  public static let detect = Operation<NoContent, NoContent>(
    .post, "/api/v1/catalog/{video_id}/marker-detection", access: .content, name: "detectMarkers",
    summary: "Queues an episode, or all of a series, for the detection of intros and credits. Safe to retry.",
    command: ["marker", "detect"],
    answers: [(204, "The episodes are queued."), (400, "It has no encoded episode.")] + refusals)
  public static let decide = Operation<MarkerDecision, NoContent>(
    .put, path + "/{kind}", access: .content, name: "decideMarker",
    summary: "Accepts or dismisses the intro or the credits that were detected in an episode.",
    answers: [(204, "The decision is saved."), (400, "No such marker was detected.")] + refusals)

  var routes: [Route] {
    [
      Self.list.route { request, _ in
        let ids = try videoIDs(request)
        var videos: [VideoMarkers] = []
        for start in stride(from: 0, to: ids.count, by: Self.videosPerRead) {
          videos += try await list(Array(ids[start...].prefix(Self.videosPerRead)))
        }
        return APIList(videos)
      },
      Self.detect.perform { request, _ in try await queue(videoIDs(request)) },
      Self.decide.perform { request, decision in try await decide(decision, request) },
    ]
  }

  private func slot(_ request: WebRequest) throws(Problem) -> Shelf.Slot {
    guard context.shelf.isWhole else { throw Shelf.notReady }
    guard let slot = context.shelf[request.parameters["video_id"] ?? ""] else {
      throw Problem(404, "no-title", "No such title", "No title has this video_id. \(Self.delay)")
    }
    return slot
  }

  /// Those that are encoded.
  private func videoIDs(_ request: WebRequest) throws(Problem) -> [String] {
    let slot = try slot(request)
    let episodes = slot.card?.title.episodes.map(\.id) ?? []
    return (episodes.isEmpty ? [slot.id] : episodes).filter { context.shelf[$0]?.isEncoded == true }
  }

  private func list(_ ids: [String]) async throws -> [VideoMarkers] {
    let encodes = try await context.session.read(ids.map { EncodeTable.read(.markers, of: $0) })
    let queued = try await context.session.read(ids.map(DetectionQueue.contains))
    let detections = try await context.session.read(ids.map(DetectionStore.read))
    return try ids.enumerated().map { index, id in
      let title = context.shelf[context.shelf.series(of: id) ?? id]?.card?.title
      let episode = title?.episode(id)
      let edited = title?.markers(of: episode?.id) ?? []
      let chosen = edited.overriding(try encodes[index]?.chapters.namedMarkers ?? [])
      var markers = chosen.map { ListedMarker(marker: $0, state: edited.contains($0) ? .editor : .chapter) }
      markers += detections[index].markers(ofEncode: try encodes[index]?.jobID).filter { !chosen.overrides($0.marker) }
      return VideoMarkers(
        videoID: id, episode: episode?.label, isQueued: queued[index] && episode != nil,
        problem: detections[index].problem,
        markers: markers.sorted { $0.marker.fromMilliseconds < $1.marker.fromMilliseconds })
    }
  }

  private func queue(_ ids: [String]) async throws {
    guard ids.contains(where: { context.shelf.series(of: $0) != nil }) else {
      throw Problem.badRequest(
        "Detection compares a season's episodes. Name a series that has encoded episodes. \(Self.delay)")
    }
    for id in ids { try await context.detectionQueue.add(id) }
  }

  private func decide(_ decision: MarkerDecision, _ request: WebRequest) async throws {
    let id = try slot(request).id
    guard let kind = Section.Kind(rawValue: request.parameters["kind"] ?? "") else {
      throw Problem.badRequest("The kind must be intro or credits.")
    }
    let (encode, detection) = try await context.session.read(
      EncodeTable.read(.markers, of: id), DetectionStore.read(id))
    let markers = detection.markers(ofEncode: try encode?.jobID)
    guard var marker = markers.first(where: { $0.marker.kind == kind.rawValue }) else {
      throw Problem.badRequest(
        "Nothing was detected as its \(kind.rawValue). Give an episode's ID from the list of markers, or add a marker.")
    }
    marker.state = decision.isAccepted ? .accepted : .dismissed
    try await context.detections.put(decision: marker, on: kind, of: id)
    try? await context.version.publish([id])
  }
}

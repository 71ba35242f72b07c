// Editors list a title's markers, ask for their detection, and accept or dismiss the results.

import Base
import Intros
import Sessions
import Titles
import Web

public struct MarkerRoutes {
  private static let path = "/api/v1/catalog/{video_id}/markers"
  private static let videosPerRead = 64
  /// One request for proposals reads at most so many pages of so many detections.
  private static let maxPages = 40
  private static let pageDetections = 250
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
    summary: "Accepts, adjusts or dismisses the intro or the credits that were detected in an episode.",
    answers: [(204, "The decision is saved."), (400, "No such marker was detected.")] + refusals)
  private static let proposals = Operation<NoContent, APIPage<VideoMarkers>>(
    .get, "/api/v1/marker-proposals", access: .content, name: "markerProposals",
    summary: "Lists the episodes whose proposed intro or credits wait for an editor.", query: [Cursors.field],
    answers: [(200, "A page, in no particular order. It may be empty although more follow."), refusals[1]],
    priority: .browsing)

  var routes: [Route] {
    [
      Self.proposals.route { request, _ in try await proposals(request.query) },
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

  private func proposals(_ query: RequestValue) async throws -> APIPage<VideoMarkers> {
    let shelf = context.shelf
    guard shelf.isWhole else { throw Shelf.notReady }
    let cursors = Cursors(of: "marker proposals")
    var last = try cursors.place(query)
    var videos: [VideoMarkers] = []
    for _ in 0..<Self.maxPages where videos.count < Self.videosPerRead {
      let page = try await context.session.read(DetectionStore.page(after: last, limit: Self.pageDetections))
      let waiting = page.filter { $1.hasProposal && !shelf.isDeleted($0) }.map(\.videoID)
      for var video in try await list(waiting) {
        video.markers.removeAll { $0.state != .proposed }
        video.seriesID = shelf.series(of: video.videoID)
        video.seriesTitle = video.seriesID.flatMap { shelf[$0]?.card?.title.title }
        if video.seriesID != nil, !video.markers.isEmpty { videos.append(video) }
      }
      guard page.count == Self.pageDetections else { return APIPage(videos, nextCursor: nil) }
      last = page.last?.videoID
    }
    return APIPage(videos, nextCursor: cursors.cursor(at: last))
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
    marker.marker.fromMilliseconds = decision.fromMilliseconds ?? marker.marker.fromMilliseconds
    marker.marker.toMilliseconds = decision.toMilliseconds ?? marker.marker.toMilliseconds
    try marker.marker.validate(request.json)
    if let end = decision.toMilliseconds, let duration = try encode?.durationMilliseconds {
      guard marker.marker.fromMilliseconds < duration else {
        throw request.json["from_ms"].refused("The video ends at \(duration) ms.")
      }
      marker.marker.toMilliseconds = min(end, duration)
    }
    marker.state = decision.isAccepted ? .accepted : .dismissed
    try await context.detections.put(decision: marker, on: kind, of: id)
    try? await context.version.publish([id])
  }
}

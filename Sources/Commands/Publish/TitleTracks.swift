// Changes the audio and subtitles of one title through the API.

import Base
import Connect
import Encoding
import LocalSystem
import Media
import Titles
import Web
import World

struct TitleTracks {
  /// A dub may have to be copied to several nodes.
  private static let patience = Duration.seconds(300)

  let videoID: String
  let watch: EncodeWatch
  private var client: APIClient { watch.client }
  private var world: World { watch.world }
  private var route: String { "/api/v1/videos/\(videoID)" }

  func encoding() async throws -> JSON { try await client.get("\(route)/encoding", "the title", world: world) }

  /// - Parameter isForNextEncode: they may belong to another cut than the published one.
  func send(subtitles path: String, as track: SubtitleTrack, isForNextEncode: Bool) async throws {
    let note = try track.encodingNote(ofFile: path)
    let request = FetchRequest(
      .put, client.url("\(route)/subtitles/\(track.name)" + (isForNextEncode ? "?publish=next_encode" : "")),
      headers: client.headers(world, type: "application/octet-stream"), body: .file(absolutePath: path))
    _ = try await client.sendRetrying(request, path, world: world)
    watch.status.say("subtitles \(track.name) from \(path)" + (note.map { ": \($0)" } ?? ""))
  }

  /// - Returns: its job's ID.
  func start(dub source: JobSource, as track: AudioTrackName, audioMap: String? = nil, priority: Int? = nil)
    async throws
    -> String
  {
    var wishes = EncodeRequest.blank
    wishes.videoID = videoID
    wishes.priority = priority
    wishes.recipe.dub = track.name
    wishes.recipe.audioMap = audioMap
    // Each change gives the title other manifests, so an upload that a job has used is not taken for this one.
    let manifest = try? TitleEncoding(response: await encoding()).manifests.hls.split(separator: "/").last
    let upload = try await source.upload(for: "\(videoID) \(track.name) \(manifest ?? "")", watch)
    let job = try await source.createJob(wishes, after: upload, watch)
    watch.status.say("audio \(track.name) from \(source.path): job \(job.id)")
    return job.id
  }

  func remove(_ track: TitleTrack) async throws {
    let url = client.url("\(route)/\(track.type)/\(track.name)")
    _ = try await client.sendRetrying(
      FetchRequest(.delete, url, headers: client.headers(world)), track.name, world: world)
  }

  func undoRemoval(of track: TitleTrack) async throws {
    let url = client.url("\(route)/removed-tracks/\(track.type)/\(track.name)")
    _ = try await client.sendRetrying(
      FetchRequest(.delete, url, headers: client.headers(world)), track.name, world: world)
  }

  func removedTracks() async throws -> [TitleTrack] {
    let request = FetchRequest(.get, client.url("\(route)/removed-tracks"), headers: client.headers(world))
    let answer = try await client.sendRetrying(request, "the removed tracks", world: world)
    return APIList<RemovedTrack>(response: answer).items.compactMap { TitleTrack(type: $0.type, name: $0.track) }
  }

  /// Whether a file beside the source is to be added. If not, the editor is told why.
  func accepts(_ path: String, as track: TitleTrack, removed: [TitleTrack]) -> Bool {
    guard removed.contains(track) else { return true }
    let name = "\(track.type) \(track.name)"
    watch.status.say("\(path): not used, because an editor removed \(name); see marquee track restore")
    return false
  }

  /// The subtitles that the title's next encode will have, besides those of its source.
  func uploadedSubtitles() async throws -> [TitleTrack] {
    let answer = try await client.get("\(route)/subtitles", "the subtitles", world: world)
    return UploadedSubtitles(response: answer).tracks.compactMap { TitleTrack(type: "subtitles", name: $0) }
  }

  func pendingChanges() async throws -> [PendingTrackChange] {
    APIList(response: try await client.get("\(route)/track-changes", "the changes", world: world)).items
  }

  func waitUntilPublished() async throws {
    let deadline = world.clock.now + Self.patience
    while let change = try await pendingChanges().first {
      if change.problem != nil || world.clock.now > deadline {
        throw CommandFailure(
          "the change of \(change.type) \(change.track) is queued, but not published yet"
            + (change.problem.map { ": \($0)" } ?? "")
            + "\n  The nodes keep trying. Follow it with marquee track list \(videoID)")
      }
      watch.status.show("publishing \(change.type) \(change.track)", percent: 0)
      try await world.spawner.sleep(EncodeWatch.pollInterval)
    }
  }
}

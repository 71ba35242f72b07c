// What is played when a title is asked for: a film, the episode that is named, or the one at which the profile is.

import Base
import Query
import Titles
import Web
import World

struct Feature: Equatable, Sendable {
  var title: Title
  var episode: Title.Episode?
  /// Where it can be played.
  var next: Title.Episode?
  /// 0 where the profile never began it, or watched it to its end.
  var resumeMilliseconds: Int64 = 0

  /// What it is encoded under.
  var playedID: String { episode?.id ?? title.id }

  /// What a manifest has of it; nothing for a film without markers and chapters.
  /// - Parameter chapters: the encode's. Where editors have set no markers, these may name some.
  func members(chapters: [JSON]) -> [JSON.Member] {
    func json(_ episode: Title.Episode) -> JSON {
      .object(["episode_id": .string(episode.id), "episode": .string(episode.label), "title": .string(episode.title)])
    }
    var markers = title.markers(of: episode?.id)
    if markers.isEmpty { markers = chapters.compactMap(Marker.init(chapter:)) }
    return JSON.present([
      "episode": episode.map(json), "next_episode": next.map(json),
      "markers": markers.isEmpty ? nil : .array(markers.map(\.json)),
      "chapters": chapters.isEmpty ? nil : .array(chapters),
    ]).members ?? []
  }

  private static let episode = RouteField.Kind.object([
    RouteField("episode_id", .string), RouteField("episode", .string, "Such as S4:E5."), RouteField("title", .string),
  ])
  static let fields = [
    RouteField("episode", episode, isRequired: false, "For a series: the episode to play."),
    RouteField("next_episode", episode, isRequired: false, "The next episode, if there is one and it is playable."),
    RouteField(
      "markers", .array(of: .object(Marker.fields)), isRequired: false, "Sections that a player can offer to skip."),
    EncodeFields.chapters,
  ]
}

extension PlaybackService {
  func feature(of title: Title, _ request: ManifestRequest, bookmark: Bookmark?, _ profile: Profile) async throws
    -> Feature
  {
    var feature = Feature(title: title, episode: try title.episode(named: request.videoID, request.episodeID))
    var regular = bookmark.flatMap { title.episode($0.episodeID)?.isSpecial == false ? $0 : nil }
    if let bookmark, title.isInSpecial(bookmark) {
      regular = try await session.acting(for: .user(profile.userID))
        .regularViewings(of: [title], profileID: profile.id, spawner: world.spawner)[title.id]
    }
    if feature.episode == nil, title.isSeries {
      let resumption = bookmark.flatMap { title.resumption(after: $0, regular: regular, shelf) }
      feature.episode = resumption?.episode ?? title.firstEpisode
    }
    if let bookmark, feature.episode.map({ $0.id == bookmark.episodeID }) ?? true {
      feature.resumeMilliseconds = bookmark.resumeMilliseconds
    } else if let regular, feature.episode?.id == regular.episodeID {
      feature.resumeMilliseconds = regular.resumeMilliseconds
    }
    let next = feature.episode.flatMap { title.resumption(afterFinishing: $0, regular: regular, shelf)?.episode }
    feature.next = next.flatMap { shelf[$0.id]?.isEncoded == true ? $0 : nil }
    return feature
  }

  func bookmark(of videoID: String, _ profile: Profile) async throws -> ViewingRow? {
    try await session.acting(for: .user(profile.userID)).read(ViewingTable.bookmark(of: videoID, profileID: profile.id))
  }
}

extension Bookmark {
  var resumeMilliseconds: Int64 { isCompleted ? 0 : positionMilliseconds }
}

extension Title {
  /// The episode that a request names, by its `episode_id` or in the place of the series; nil where it names none.
  func episode(named videoID: String, _ episodeID: String?) throws(PlaybackFailure) -> Episode? {
    guard !episodes.isEmpty, let named = episodeID ?? (videoID == id ? nil : videoID) else { return nil }
    guard let episode = episode(named) else { throw .noEpisode }
    return episode
  }
}

// What is stored when an editor or an import sends a title: the new fields, with what the stored title must pass on.

import Titles

struct TitleEdit {
  var title: Title
  /// An edit that names no state publishes nothing.
  var hasState = true
  /// Whether `title` began as the stored one, so that a date that it lacks was cleared.
  var isMerged = false

  /// - Parameters:
  ///   - stored: its publication is all that is needed.
  ///   - seriesID: nil unless it is an episode.
  ///   - now: the date of publication, if this edit publishes it; milliseconds since 1970.
  func result(replacing stored: Title, isNew: Bool, seriesID: String?, now: Int64) -> Title {
    let old = seriesID == nil ? stored : stored.asEpisode
    var next = title
    next.episodeState = hasState ? nil : old.episodeState
    if !hasState { next.state = old.state }
    if !hasState, !isMerged {
      next.liveFromMilliseconds = next.liveFromMilliseconds ?? old.liveFromMilliseconds
      next.isAnnounced = next.isAnnounced || old.isAnnounced
    }
    next.deletedAtMilliseconds = old.deletedAtMilliseconds
    let isReleased = next.state == .live && (isNew || !old.hasBeenLive(atMilliseconds: now))
    next.publishedAtMilliseconds = next.liveFromMilliseconds != nil ? nil : old.releaseMilliseconds.map { min($0, now) }
    if isReleased, next.liveFromMilliseconds == nil { next.publishedAtMilliseconds = now }
    return seriesID.map(next.stored(asEpisodeOf:)) ?? next
  }
}

extension Title {
  /// The entry of an episode that has no settings of its own yet.
  init(_ episode: Episode) { self.init(id: episode.id, title: episode.title) }

  /// As editors see it.
  /// - Parameters:
  ///   - seriesID: the series that lists it now, if any.
  ///   - episode: as that lists it, which gives its name and synopsis.
  func shown(in seriesID: String?, as episode: Episode? = nil) -> Title {
    var shown = seriesID == nil ? self : asEpisode
    shown.seriesID = seriesID
    shown.title = episode?.title ?? title
    shown.synopsis = episode?.synopsis ?? synopsis
    return shown
  }

  /// See `episodeState`. Earlier releases refuse an episode only if its `state` is withdrawn.
  func stored(asEpisodeOf seriesID: String) -> Title {
    var stored = asEpisode
    stored.seriesID = seriesID
    stored.episodeState = stored.state
    if stored.state == .live { stored.state = .draft }
    return stored
  }
}

// Compares an encode with the one that it replaces, for what editors have made for the old one. Subtitles and dubs that
// no longer fit put the new encode on hold. Markers are kept, and named in QC findings.

import Base
import Crypto
import Media
import Sessions
import Subtitles
import Titles

/// Loop-bound.
struct NewCut {
  private static let slackMilliseconds: Int64 = 1000

  private let attempt: Attempt
  private let old: EncodeRow
  private let oldMilliseconds: Int64
  private let title: PublishedTitle
  private var context: EncodingContext { attempt.context }
  private var videoID: String { attempt.job.videoID }

  /// Nil if the job replaces no encode.
  init?(_ title: PublishedTitle, of attempt: Attempt) async throws {
    let context = attempt.context
    guard let old = try await context.session.read(EncodeTable.read(.languages, of: attempt.job.videoID)),
      let length = try old.durationMilliseconds, try await !context.store.isOutdated(attempt.job)
    else { return nil }
    self.attempt = attempt
    self.old = old
    self.title = title
    oldMilliseconds = length
  }

  func findings(keySet: TitleKeySet?) async throws -> [Remark] {
    let dubs = try await lostDubs(encryptionName: CurrentTitle.encryptionName(keySet))
    guard abs(title.durationMicroseconds / 1000 - oldMilliseconds) > Self.slackMilliseconds else { return dubs }
    let reason =
      "may not fit the new cut, because the length has changed from \(clockText(microseconds: oldMilliseconds * 1000))"
      + " to \(clockText(microseconds: title.durationMicroseconds))"
    let subtitles = try await subtitlesOfOldCut().map {
      Remark(.drift, .hold, "\(TitleTrack.subtitles($0).findingPrefix)\(reason); check, replace or remove them")
    }
    return subtitles + dubs
      + markers.map {
        let time = clockText(microseconds: $0.fromMilliseconds * 1000)
        return Remark(.drift, .look, "the \($0.kind) marker at \(time) \(reason); check or move it")
      }
  }

  private var markers: [Marker] {
    let seriesID = context.shelf.series(of: videoID)
    return context.shelf[seriesID ?? videoID]?.card?.title.markers(of: seriesID == nil ? nil : videoID) ?? []
  }

  /// The uploaded subtitles that viewers get now. Their content tells, because a file beside the source is uploaded
  /// again with each encode. If the old manifests cannot be read, their names must do.
  private func subtitlesOfOldCut() async throws -> [SubtitleTrack] {
    let listed = TitleTrack.listed(audio: [], subtitles: try old.subtitleTracks)
    let tracks = try await context.subtitles.tracks(of: videoID).filter { listed.contains(.subtitles($0)) }
    guard !tracks.isEmpty, let current = try? await CurrentTitle(videoID, context) else { return tracks }
    var unchanged: [SubtitleTrack] = []
    for published in current.title.subtitles where tracks.contains(published.track) {
      guard let stored = try await context.subtitles.file(published.track, of: videoID) else { continue }
      let aligned = try await current.aligned(stored.webVTT, on: context.world.workers)
      let digest = try await attempt.beside { Hex.encode(SHA256.digest(Array(aligned.webVTT.utf8))) }
      if PublishedFile(name: published.name)?.sha256 == digest { unchanged.append(published.track) }
    }
    return unchanged
  }

  /// The dubs that viewers get now, and for which neither the new source nor a waiting job has a replacement.
  private func lostDubs(encryptionName: String) async throws -> [Remark] {
    var lost: [(name: AudioTrackName, reason: String)] = []
    for case .audio(let name) in try TitleTrack.listed(audio: old.audioTracks, subtitles: []) {
      guard !title.audios.contains(where: { $0.plan.source.trackName == name }),
        let dub = try await context.trackChanges.audio(name, of: videoID)?.dub,
        dub.hasLength(microseconds: oldMilliseconds * 1000),
        let reason = dub.misfit(microseconds: title.durationMicroseconds, encryptionName: encryptionName)
      else { continue }
      lost.append((name, reason))
    }
    guard !lost.isEmpty else { return [] }
    let coming = try await context.store.dubs(waitingFor: attempt.job).compactMap(\.recipe.dub)
    return lost.filter { !coming.contains($0.name) }.map {
      let prefix = TitleTrack.audio($0.name).findingPrefix
      return Remark(.leftOut, .hold, "\(prefix)would be lost, because \($0.reason); add it again after overruling")
    }
  }
}

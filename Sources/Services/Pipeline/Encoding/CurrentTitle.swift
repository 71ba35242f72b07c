// A title as it is published now, whichever release has encoded it.

import Base
import Media
import MediaStore
import Sessions
import Subtitles
import Titles
import World

/// Loop-bound.
struct CurrentTitle {
  let row: EncodeRow
  let title: PublishedTitle
  /// Nil for a clear title.
  let keySet: TitleKeySet?

  /// Nil if it is not published.
  init?(_ videoID: String, _ context: EncodingContext) async throws {
    guard let row = try await context.trackChanges.encode(of: videoID),
      let dash = PublishedFile(name: try row.dashPath ?? ""), let hls = PublishedFile(name: try row.hlsPath ?? "")
    else { return nil }
    self.row = row
    let mpd = try await context.files.text(dash)
    var playlists: [String] = []
    for file in Set(PublishedFile.named(in: try await context.files.text(hls))).sorted(by: { $0.name < $1.name }) {
      playlists.append(try await context.files.text(file))
    }
    let audioTracks = try row.audioTracks
    title = try await context.world.workers.run { [playlists] in
      Result { try StoredManifests(mpd: mpd, mediaPlaylists: playlists).title(audioTracks: audioTracks) }
    }.get()
    keySet = TitleKeySet(of: videoID, variants: try row.variants)
  }

  /// Tells an editor why a title could not be read or changed.
  static func words(for error: any Error) -> String {
    if let failure = error as? QueryFailure { return failure.message }
    return error is FileStoreFailure ? "no live node has the title's files" : "\(error)"
  }

  /// Uploaded subtitles as this encode publishes them.
  func aligned(_ stored: String, on workers: any Workers) async throws -> AlignedSubtitles {
    let timecode = Int(try row.report?["timecode_ms"]?.integer ?? 0)
    let length = Int(title.durationMicroseconds / 1000)
    return try await workers.run { AlignedSubtitles(stored, timecode: timecode, length: length) }
  }

  var encryptionName: String { Self.encryptionName(keySet) }

  /// The same for titles whose tracks are encrypted alike.
  static func encryptionName(_ keySet: TitleKeySet?) -> String {
    guard let keySet else { return "none" }
    let generation = keySet.hasTiers ? ["\(keySet.generation)"] : []
    return ([keySet.scheme.rawValue] + keySet.systems.map(\.rawValue) + generation).joined(separator: " ")
  }
}

// Writes a title's small files, such as its manifests, among this node's published files.

import Base
import Crypto
import Media
import World

/// A title's manifests as they were written.
struct WrittenManifests {
  /// In the order of the renditions.
  let videoPlaylists: [PublishedFile]
  let otherPlaylists: [PublishedFile]
  let dash: PublishedFile
  let hls: PublishedFile

  /// None names a later one.
  var files: [PublishedFile] { videoPlaylists + otherPlaylists + [dash, hls] }
}

/// Loop-bound.
struct MediaWriter {
  let context: EncodingContext
  /// A directory that only the caller uses. Another caller may write a file of the same name at the same time.
  let scratch: String

  func write(_ text: String, _ type: String) async throws -> PublishedFile { try await write([UInt8](text.utf8), type) }

  func write(_ bytes: [UInt8], _ type: String) async throws -> PublishedFile {
    let file = PublishedFile(sha256: Hex.encode(SHA256.digest(bytes)), type: type)
    try await context.world.disk.replace("\(scratch)/outgoing", with: bytes)
    try await context.world.disk.rename("\(scratch)/outgoing", to: context.files.path(file))
    return file
  }

  /// Writes a file that is too large to build in memory.
  func write(_ type: String, parts: (NamedWriter) async throws -> Void) async throws -> PublishedFile {
    let writer = try await NamedWriter("\(scratch)/outgoing", on: context.world.disk)
    try await parts(writer)
    let file = try await writer.finish(type: type)
    try await context.world.disk.rename("\(scratch)/outgoing", to: context.files.path(file))
    return file
  }

  func writeManifests(of title: PublishedTitle) async throws -> WrittenManifests {
    func playlists<Track>(_ tracks: [Track], _ text: (Track) -> String) async throws -> [PublishedFile] {
      var files: [PublishedFile] = []
      for track in tracks { files.append(try await write(text(track), "m3u8")) }
      return files
    }
    let videos = try await playlists(title.videos) { title.mediaPlaylist(of: $0) }
    let audios = try await playlists(title.audios) { title.mediaPlaylist(of: $0) }
    let subtitles = try await playlists(title.subtitles) { title.mediaPlaylist(of: $0) }
    let keyFrames = try await playlists(title.keyFrameVideos) { title.mediaPlaylist(of: $0, isOfKeyFrames: true) }
    let hls = title.multivariantPlaylist(
      videoPlaylists: videos.map(\.name), audioPlaylists: audios.map(\.name), subtitlePlaylists: subtitles.map(\.name),
      keyFramePlaylists: keyFrames.map(\.name))
    return try await WrittenManifests(
      videoPlaylists: videos, otherPlaylists: audios + subtitles + keyFrames, dash: write(title.dashManifest, "mpd"),
      hls: write(hls, "m3u8"))
  }

  /// Reads the files back, which gives them their checksums, and puts them into the bucket.
  func register(_ files: [PublishedFile]) async throws {
    for file in files {
      try await context.files.mend(file)
      try await context.files.bucket?.put(file, from: context.files.path(file))
    }
  }
}

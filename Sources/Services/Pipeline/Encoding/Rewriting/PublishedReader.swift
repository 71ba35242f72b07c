// Reads the published title that a job rewrites. Files that this node lacks are fetched, and every range is verified.

import Base
import Media
import MediaStore
import Sessions
import World

protocol PublishedTrack {
  var name: String { get }
  var track: PackedTrack { get }
  var keyTier: KeyTier { get }
}

extension PublishedVideo: PublishedTrack {}

extension PublishedAudio: PublishedTrack {
  var keyTier: KeyTier { .audio }
}

/// Loop-bound.
struct PublishedReader {
  let attempt: Attempt

  func title() async throws -> CurrentTitle {
    guard let current = try await reading({ try await CurrentTitle(attempt.job.videoID, attempt.context) }) else {
      throw MediaFailure(.conversion, "it was deleted during the job")
    }
    return current
  }

  func bytes(_ range: FileRange, of video: PublishedVideo) async throws -> [UInt8] {
    try await open(video, checking: range).read(at: range.offset, count: Int(range.count))
  }

  func parameterSets(ofSegment number: Int, in video: PublishedVideo) async throws -> ParameterSets {
    var prefix = video.track.segments[number].fragment
    prefix.count = min(prefix.count, ParameterSets.maxPrefixBytes)
    return ParameterSets(fragmentPrefix: try await bytes(prefix, of: video))
  }

  /// Writes a track's header and some of its fragments into the attempt's directory.
  func copy(segments: Range<Int>, of published: any PublishedTrack, to name: String) async throws -> PublishedFile {
    let writer = try await NamedWriter("\(attempt.directory)/\(name)", on: attempt.world.disk)
    for range in [published.track.initialisation] + published.track.segments[segments].map(\.fragment) {
      try await writer.append(range, of: try await open(published, checking: range))
    }
    return try await writer.finish(type: "mp4")
  }

  /// - Returns: its name in the attempt's directory.
  func clearCopy(of published: any PublishedTrack, _ encryption: TitleEncryption?) async throws -> String {
    let name = "published.mp4"
    _ = try await copy(segments: published.track.segments.indices, of: published, to: name)
    guard let encryption = encryption?[published.keyTier] else { return name }
    let path = try attempt.absolute(attempt.directory)
    let clear = "clear.mp4"
    let command = encryption.decryptionCommand(attempt.tools, directory: path, published.track, from: name, to: clear)
    try await attempt.run(command, path, for: .packaging)
    try await attempt.world.disk.remove("\(attempt.directory)/\(name)")
    return clear
  }

  private func open(_ published: any PublishedTrack, checking range: FileRange) async throws -> any DiskFile {
    try attempt.goOn()
    return try await reading {
      guard let file = PublishedFile(name: published.name) else { throw DecodeError.badValue("a track's file name") }
      return try await attempt.context.files.open(file) { [(range.offset..<range.end).clamped(to: 0..<$0)] }
    }
  }

  private func reading<Value>(_ body: () async throws -> Value) async throws -> Value {
    do {
      return try await body()
    } catch is FileStoreFailure {
      throw MediaFailure(
        .fetchFailed,
        "no live node has a good copy of the title's files; start the nodes that are down, or encode it from its master"
      )
    } catch let failure as QueryFailure {
      throw MediaFailure(.storeFailed, failure.message)
    } catch let error as DecodeError {
      throw MediaFailure(.conversion, "its manifests cannot be read (\(error)); encode it again from its master")
    }
  }
}

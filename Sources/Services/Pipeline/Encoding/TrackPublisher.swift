// Moves an attempt's tracks among the published files, encrypted if the title is, and copies those to other nodes.

import Base
import Media
import World

/// Loop-bound.
final class TrackPublisher {
  /// Nil for a clear title.
  let encryption: TitleEncryption?
  private let attempt: Attempt
  /// Two tracks with the same content are one file.
  private var published: [PublishedFile: WrittenTrack] = [:]
  private var context: EncodingContext { attempt.context }

  init(_ attempt: Attempt, _ encryption: TitleEncryption?) {
    self.attempt = attempt
    self.encryption = encryption
  }

  func publish(_ clear: WrittenTrack, tier: KeyTier, by stage: Stage) async throws -> WrittenTrack {
    if let known = published[clear.file] { return known }
    let disk = attempt.world.disk
    var written = clear
    var name = try await attempt.results.take(clear.file, by: stage)
    if let encryption {
      let path = try attempt.absolute(attempt.directory)
      let output = "encrypted.mp4"
      let command = encryption[tier].command(
        context.tools, directory: path, clear.track, from: name, digest: clear.file.sha256, to: output)
      try await attempt.run(command, path, for: .packaging)
      try await disk.remove("\(attempt.directory)/\(name)")
      written = try await TrackWriter(attempt: attempt).repack(output) { try $0.packed(asEncrypted: clear.track) }
      name = try await attempt.results.take(written.file, by: stage)
    }
    try await disk.rename("\(attempt.directory)/\(name)", to: context.files.path(written.file))
    published[clear.file] = written
    return written
  }

  /// - Returns: the host IDs of the nodes that have the files.
  func spread(_ files: [PublishedFile]) async throws -> [String] {
    try await attempt.step(.copying, 97...99)
    try await MediaWriter(context: context, scratch: attempt.directory).register(files)
    let holders = try await context.copies.spread(files)
    try await attempt.step(.copying, 99...99)
    return holders
  }
}

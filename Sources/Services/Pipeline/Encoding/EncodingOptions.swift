// The encoding settings of one node, with the tools that it has found.

import Base
import Media
import Web

/// What an operator chooses of it.
public struct EncodingOptions: Sendable {
  /// Attempts at a time; 0: this node takes no jobs (it may still look after them).
  public var workers: Int
  public var tools: MediaTools
  /// Tools at a time, over all attempts; each has one thread.
  public var threads: Int
  /// What a job that is made here asks for where its editor says nothing.
  public var recipe = Recipe()
  public var paths: EncodingPaths
  /// Bytes of the largest clip.
  public var maxUploadBytes: Int64
  /// Clips that wait on a node for one who uploads.
  public var maxUploadsBytes: Int64
  /// Where sources may be read in place: absolute paths, and prefixes of keys in the bucket.
  var sourceFolders: [String] = []
  var sourcePrefixes = MediaSettings().sourcePrefixes
  /// How often all published files are read, to find damage.
  public var scrubInterval = Duration.seconds(86_400)

  public init(
    workers: Int = 1, tools: MediaTools, paths: EncodingPaths = EncodingPaths(),
    maxUploadBytes: Int64 = 2 << 40, maxUploadsBytes: Int64 = 2 << 40
  ) {
    self.workers = max(0, workers)
    self.tools = tools
    threads = max(1, workers)
    self.paths = paths
    self.maxUploadBytes = maxUploadBytes
    self.maxUploadsBytes = maxUploadsBytes
  }
}

extension EncodingOptions {
  public init(_ settings: Settings, tools: MediaTools) {
    let encoding = settings[EncodingSettings.self]
    self.init(
      workers: encoding.workers, tools: tools, maxUploadBytes: Int64(clamping: encoding.uploadBytes),
      maxUploadsBytes: Int64(clamping: encoding.uploadsBytes))
    if encoding.threads > 0 { threads = encoding.threads }
    recipe = Recipe(.object(["profile": .string(encoding.profile), "preset": .string(encoding.preset)]))
    recipe.chunkSeconds = encoding.chunkSeconds
    recipe.loudnessLUFS = encoding.loudnessLUFS
    sourceFolders = encoding.sourceFolders
    sourcePrefixes = settings[MediaSettings.self].sourcePrefixes
    scrubInterval = .seconds(settings[MediaSettings.self].scrubSeconds)
  }
}

// Why a clip is no title, or not yet: a code, which stands in a column of its own and says whether another try
// helps, and the words of whoever found out (a tool, a reader of bytes, another node). The sentence for the
// person who sent the clip is made of both where it is shown.
//
// One list for all that can go wrong between a clip and its title, also for what only the service above this
// room meets: whoever reads a row does not care which room wrote it.

public struct MediaFailure: Error, Hashable, Sendable, CustomStringConvertible {
  /// The raw values are kept in rows: they never change.
  public enum Code: String, Hashable, Sendable, CaseIterable {
    /// No demuxer of ours can read the clip, or it breaks off.
    case unreadable
    /// It can be read, but there is no picture in it.
    case noVideo = "no_video"
    /// It has something that cannot be encoded here, or is over a limit.
    case unsupported
    /// A later job has published its title.
    case outdated
    /// Its node has no such upload any more.
    case clipGone = "clip_gone"
    /// The node that has it does not answer; the work waits for it.
    case clipAway = "clip_away"
    /// What an earlier task has made is on no node that answers.
    case pieceAway = "piece_away"
    /// It did not come over from the node that has it.
    case fetchFailed = "fetch_failed"
    /// A tool is not there, or could not be started.
    case toolMissing = "tool_missing"
    /// The encoder lacked time, memory or room.
    case encoderFailed = "encoder_failed"
    /// The encoder's files are not what was asked of it.
    case badOutput = "bad_output"
    /// A file here could not be read or written.
    case diskFailed = "disk_failed"
    /// No other node took the title's files.
    case copyFailed = "copy_failed"
    /// The S3 bucket did not give or take a file.
    case bucketFailed = "bucket_failed"
    /// The key server did not give the title's key.
    case keyServerFailed = "key_server_failed"
    /// The store did not give or take what belongs to the title.
    case storeFailed = "store_failed"
    /// Nothing was heard of the worker any more.
    case workerDied = "worker_died"
    /// The job failed under format 1, which had no codes; the details are its reason.
    case migrated
    /// One run of a tool reached `encoding.cpu_seconds`.
    case cpuLimit = "cpu_limit"
    /// A source that is read in place is not the one that the job began with.
    case sourceChanged = "source_changed"
    /// The recipe's audio map names a channel that the source lacks.
    case audioMap = "audio_map"
    /// The recipe names a stream to burn in that has no bitmap subtitles.
    case burnIn = "burn_in"
    /// A dub does not fit its title.
    case dub
    /// A published title cannot get an `avc1` ladder or new keys.
    case conversion

    /// Whether every other try would meet the same.
    public var isFinal: Bool { rulesOutSource || [.cpuLimit, .sourceChanged, .audioMap, .burnIn, .dub].contains(self) }

    /// Whether another job with the same source would fail too, whatever the nodes' settings.
    public var rulesOutSource: Bool {
      switch self {
      case .unreadable, .noVideo, .unsupported, .outdated, .clipGone, .migrated, .conversion: true
      case .clipAway, .pieceAway, .fetchFailed, .toolMissing, .encoderFailed, .badOutput, .diskFailed, .copyFailed,
        .workerDied,
        .bucketFailed, .keyServerFailed, .storeFailed, .cpuLimit, .sourceChanged, .audioMap, .burnIn, .dub:
        false
      }
    }

    fileprivate var words: String {
      switch self {
      case .unreadable: "the source cannot be read"
      case .noVideo: "the source has no video stream"
      case .unsupported: "the source is not supported"
      case .outdated: "a newer encode of this title is already published"
      case .clipGone: "the source file is missing and must be uploaded again"
      case .clipAway: "the node that stores the source is down"
      case .pieceAway: "no live node has the output of an earlier task"
      case .fetchFailed: "the source could not be fetched"
      case .toolMissing: "the encoder cannot be started"
      case .encoderFailed: "the encoder failed"
      case .badOutput: "the encoder's output is invalid"
      case .diskFailed: ""  // The disk's own words name the file.
      case .copyFailed: "the files could not be copied to a second node"
      case .bucketFailed: "an S3 request failed"
      case .keyServerFailed: "the key server request failed"
      case .storeFailed: "a database query failed"
      case .migrated, .dub, .conversion: ""
      case .cpuLimit: "the encoder reached its CPU limit"
      case .sourceChanged: "the source changed during the job"
      case .audioMap: "the audio map does not fit the source"
      case .burnIn: "the subtitles cannot be burnt in"
      case .workerDied: "the worker node stopped responding"
      }
    }
  }

  public var code: Code
  /// Empty where the code says all.
  public var details: String

  public init(_ code: Code, _ details: String = "") {
    self.code = code
    self.details = details
  }

  public static func sourceChanged(_ name: String) -> MediaFailure {
    MediaFailure(.sourceChanged, "encode \(name) again once it is complete")
  }

  public var description: String { [code.words, details].filter { !$0.isEmpty }.joined(separator: ": ") }
}

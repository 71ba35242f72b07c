// The tasks of a job, and which of them wait for which.
//
// A job starts with one task. A task that learns how much work follows adds the next tasks when it ends. A step that
// has no task of its own is done by the task that needs its result. So there are three layouts:
//
// - One chunk: the first task does everything.
// - A few chunks: analysis, pilot, first pass, plan, second pass and assembly.
// - A long title: every kind below.

import Media

/// What a task does.
struct Stage: Hashable, Sendable {
  /// The raw values are kept in rows and shown by the API.
  enum Kind: String, CaseIterable, Sendable {
    /// Reads the container, and divides the source into spans.
    case source
    /// For each span.
    case frameTimes = "frame_times"
    case audioTimes = "audio_times"
    case timeline
    /// For each span.
    case shotDetection = "shot_detection"
    /// Finds the shots, and divides them into chunks.
    case analysis
    /// For each audio track that is encoded in spans: decodes, measures and divides it.
    case loudness
    /// For each span of each such track.
    case audioSpans = "audio_spans"
    /// For each track: joins its spans, or does all; then checks it.
    case audio
    case subtitles
    /// Only for a source that cannot be sought: a lossless copy of each chunk.
    case split
    /// Encodes a few shots, from which the chunks learn.
    case pilot
    /// For each chunk: one encode of each shot in each size.
    case firstPass = "first_pass"
    case plan
    /// For each chunk: the shots that the plan wants otherwise.
    case secondPass = "second_pass"
    /// For each rendition.
    case packaging
    case thumbnails
    /// Checks the video.
    case qc
    /// Encrypts, writes the manifests, and publishes.
    case assembly

    /// All tasks of these kinds must be done first. Kinds whose end adds this one are not listed.
    var needs: Set<Kind> {
      switch self {
      case .source, .frameTimes, .audioTimes, .shotDetection, .loudness, .subtitles, .split: []
      case .audioSpans: [.loudness]
      case .audio: [.loudness, .audioSpans]
      case .pilot: [.split]
      case .firstPass: [.split, .pilot]
      case .timeline: [.frameTimes, .audioTimes]
      case .analysis: [.audioTimes, .shotDetection]
      case .plan: [.firstPass]
      case .secondPass: [.firstPass, .plan]
      case .packaging: [.firstPass, .plan, .secondPass]
      case .thumbnails, .qc: [.firstPass, .plan, .secondPass, .packaging]
      case .assembly: Set(Self.allCases).subtracting([.assembly])
      }
    }

    /// Whether it runs beside the video's tasks, which say more about how far the job is.
    var isSideWork: Bool { [.audioTimes, .loudness, .audioSpans, .audio, .subtitles].contains(self) }

    var readsWholeSource: Bool { [.audioTimes, .loudness, .audio, .subtitles, .split].contains(self) }

    var isAnalysis: Bool {
      [.source, .frameTimes, .audioTimes, .timeline, .shotDetection, .analysis, .split].contains(self)
    }

    func state(_ recipe: Recipe) -> TaskState {
      switch self {
      case .source, .frameTimes, .audioTimes, .timeline: .probing
      case .shotDetection, .analysis, .split: .analysing
      // The fixed ladder's first encodes are final.
      case .pilot, .firstPass, .plan: recipe.profile == .fixed ? .encoding : .searching
      case .loudness, .audioSpans, .audio, .secondPass: .encoding
      case .subtitles, .packaging, .thumbnails, .qc, .assembly: .packaging
      }
    }
  }

  let kind: Kind
  /// The number of its span, chunk, track or rendition.
  let index: Int

  init(_ kind: Kind, _ index: Int = 0) {
    self.kind = kind
    self.index = index
  }
}

/// The tasks that one task adds to its job, in the order of their numbers.
struct NextTasks: Sendable {
  /// More would be a damaged row.
  private static let maxCount = 10_000

  private let groups: [(kind: Stage.Kind, count: Int)]

  init(_ groups: [(kind: Stage.Kind, count: Int)]) { self.groups = groups.filter { $0.count > 0 } }

  /// Those that follow the analysis when the tracks have no tasks of their own. Without a pilot, the row has only
  /// `chunks`.
  init(chunks: Int, pilots: Int = 0) {
    let count = min(chunks, Self.maxCount)
    self.init(
      count > 0 ? [(.pilot, pilots), (.firstPass, count), (.plan, 1), (.secondPass, count), (.assembly, 1)] : [])
  }

  /// Reads `text`.
  init?(_ text: String) {
    var groups: [(kind: Stage.Kind, count: Int)] = []
    for parts in text.split(separator: " ").map({ $0.split(separator: ":") }) {
      guard parts.count == 2, let kind = Stage.Kind(rawValue: String(parts[0])), let count = Int(parts[1]),
        count <= Self.maxCount, groups.count < Stage.Kind.allCases.count
      else { return nil }
      groups.append((kind, count))
    }
    self.init(groups)
  }

  /// Such as `frame_times:64 audio_times:1 timeline:1`.
  var text: String { groups.map { "\($0.kind.rawValue):\($0.count)" }.joined(separator: " ") }

  var stages: [Stage] { groups.flatMap { group in (0..<group.count).map { Stage(group.kind, $0) } } }
}

// Finds an episode's intro and credits in what it shares with its neighbours in the season.
//
// Skipping story is worse than missing an intro. So a result is sure only if most neighbours have the same audio, which
// rules out recaps, with the same cuts, which rules out recurring music under other scenes.

public struct Section: Equatable, Sendable {
  public enum Kind: String, CaseIterable, Sendable { case intro, credits }

  public let kind: Kind
  public let milliseconds: Range<Int>
  public let isSure: Bool
}

public struct IntroDetector {
  private static let neighbourCount = 4
  private static let maxIntroDuration = 180_000
  private static let maxCreditsDuration = 600_000
  /// Two episodes' cuts are the same if they are this close.
  private static let cutTolerance = 80
  /// How far snapping to a cut may extend a section.
  private static let maxExtension = 1000

  private struct Candidate {
    let range: Range<Int>
    let hasSameCuts: Bool
  }

  private let episode: EpisodeFingerprint
  /// For each neighbour that is no copy of the episode or of another neighbour.
  private var candidates: [[Candidate]] = []

  /// The episodes with which one is compared. Their number is fixed, so the cost of a season is linear.
  public static func neighbours(of index: Int, inSeasonOf count: Int) -> [Int] {
    let first = max(0, min(index - neighbourCount / 2, count - neighbourCount - 1))
    return (first..<min(count, first + neighbourCount + 1)).filter { $0 != index }
  }

  public init(_ episode: EpisodeFingerprint, neighbours: [EpisodeFingerprint]) {
    self.episode = episode
    var compared: [EpisodeFingerprint] = []
    for other in neighbours {
      let matches = SharedAudio(own: episode, other: other).matches
      let isRepeated = compared.contains {
        abs($0.duration - other.duration) < 1000 && Self.isCopy($0, sharing: SharedAudio(own: $0, other: other).matches)
      }
      if isRepeated || Self.isCopy(episode, sharing: matches) { continue }
      compared.append(other)
      let found = matches.map { snap($0, with: other) }
      candidates.append(found)
    }
  }

  public var sections: [Section] { Section.Kind.allCases.compactMap(section) }

  private static func isCopy(_ episode: EpisodeFingerprint, sharing matches: [Match]) -> Bool {
    let shared = Dictionary(matches.map { ($0.offset, $0.range.count) }, uniquingKeysWith: +)
    return shared.values.contains { $0 * 3 > episode.duration * 2 }
  }

  /// Moves both ends to cuts that both episodes have. That leaves out a scene under which the theme already plays.
  private func snap(_ match: Match, with other: EpisodeFingerprint) -> Candidate {
    let range = match.range
    let reach = range.lowerBound - Self.maxExtension...range.upperBound + Self.maxExtension
    let shared = episode.cuts.filter { cut in
      reach.contains(cut) && other.cuts.contains { abs($0 - match.offset - cut) <= Self.cutTolerance }
    }
    func nearest(to time: Int) -> Int { shared.min { abs($0 - time) < abs($1 - time) } ?? range.lowerBound }
    let snapped = nearest(to: range.lowerBound)..<nearest(to: range.upperBound)
    let hasSameCuts =
      snapped.count >= SharedAudio.minDuration
      && shared.count * 4 >= episode.cuts.count(where: { range.contains($0) }) * 3
    return Candidate(range: hasSameCuts ? snapped : range, hasSameCuts: hasSameCuts)
  }

  private func fits(_ range: Range<Int>, _ kind: Section.Kind) -> Bool {
    switch kind {
    case .intro: range.lowerBound <= episode.duration / 2 && range.count <= Self.maxIntroDuration
    case .credits: range.lowerBound > episode.duration / 2 && range.count <= Self.maxCreditsDuration
    }
  }

  private func section(_ kind: Section.Kind) -> Section? {
    let all = candidates.map { $0.filter { fits($0.range, kind) } }
    let confirmed = all.map { $0.filter(\.hasSameCuts) }
    let majority = candidates.count / 2 + 1
    if let range = Self.longestRange(in: confirmed, sharedBy: max(2, majority)) {
      return Section(kind: kind, milliseconds: range, isSure: true)
    }
    let range =
      Self.longestRange(in: all, sharedBy: majority) ?? Self.longestRange(in: confirmed, sharedBy: 2)
    return range.map { Section(kind: kind, milliseconds: $0, isSure: false) }
  }

  /// The longest range that so many neighbours have in full.
  private static func longestRange(in candidates: [[Candidate]], sharedBy count: Int) -> Range<Int>? {
    let ranges = candidates.joined().compactMap { candidate -> Range<Int>? in
      let start = candidate.range.lowerBound
      let ends = candidates.compactMap { $0.filter { $0.range.contains(start) }.map(\.range.upperBound).max() }
      return ends.sorted(by: >).dropFirst(count - 1).first.map { start..<$0 }
    }
    return ranges.filter { $0.count >= SharedAudio.minDuration }.max { $0.count < $1.count }
  }
}

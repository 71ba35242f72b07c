// Finds the audio that two episodes share. Equal halves of hashes vote for offsets, so the cost is linear in the
// episodes' length. At the best offsets, runs of similar hashes are then narrowed to where the levels agree too.

/// A part of one episode that another one has too.
struct Match {
  var range: Range<Int>
  /// How much later the other episode has it.
  var offset: Int
}

struct SharedAudio {
  static let minDuration = 8000
  private static let maxOffsets = 12
  private static let minVotes = 8
  /// A key that is more frequent comes from silence or a steady tone.
  private static let maxKeyRepeats = 48
  /// A hash has 32 bits. Unrelated audio differs in about 15.
  private static let maxDifferentBits = 9
  private static let minHashes = 32
  /// -70 dBFS.
  private static let silentLevel = 60

  let own: EpisodeFingerprint
  let other: EpisodeFingerprint

  var matches: [Match] { likelyOffsets.flatMap(similarHashes).flatMap(equalLevels) }

  /// In hashes.
  private var likelyOffsets: [Int] {
    func keys(_ hash: UInt32) -> [UInt32] { [hash & 0xFFFF, hash >> 16 | 0x10000] }
    var places: [UInt32: [Int]] = [:]
    for (index, hash) in other.hashes.enumerated() {
      for key in keys(hash) { places[key, default: []].append(index) }
    }
    var votes = [Int](repeating: 0, count: own.hashes.count + other.hashes.count)
    for (index, hash) in own.hashes.enumerated() {
      for key in keys(hash) {
        guard let found = places[key], found.count <= Self.maxKeyRepeats else { continue }
        for place in found { votes[place - index + own.hashes.count] += 1 }
      }
    }
    let peaks = votes.indices.dropFirst().dropLast().filter {
      votes[$0] >= Self.minVotes && votes[$0] > votes[$0 - 1] && votes[$0] >= votes[$0 + 1]
    }
    return peaks.sorted { votes[$0] > votes[$1] }.prefix(Self.maxOffsets).map { $0 - own.hashes.count }
  }

  private func similarHashes(at offset: Int) -> [Match] {
    let overlap = own.hashes.indices.clamped(to: -offset..<other.hashes.count - offset)
    let runs = Self.runs(in: overlap, maxLoss: 80) {
      Self.maxDifferentBits - (own.hashes[$0] ^ other.hashes[$0 + offset]).nonzeroBitCount
    }
    let time = EpisodeFingerprint.time(ofHash:)
    return runs.filter { Set(own.hashes[$0]).count >= Self.minHashes }.map {
      Match(range: time($0.lowerBound)..<time($0.upperBound) + EpisodeFingerprint.hashSpan, offset: time(offset))
    }
  }

  private func equalLevels(in rough: Match) -> [Match] {
    let step = EpisodeFingerprint.levelMilliseconds
    let range = rough.range.lowerBound / step..<rough.range.upperBound / step
    let fits = (-6...6).compactMap { fit(range, at: rough.offset / step + $0) }
    guard let best = fits.min(by: { $0.error < $1.error }) else { return [] }
    let margin = EpisodeFingerprint.levelsPerSecond
    let searched = overlap(range.lowerBound - margin..<range.upperBound + margin, at: best.offset)
    // A run survives 0.3 seconds of different audio, or 2 seconds of silence.
    let runs = Self.runs(in: searched, maxLoss: 100) { index in
      let level = Int(own.levels[index])
      let otherLevel = Int(other.levels[index + best.offset]) + best.gain
      if max(level, otherLevel) < Self.silentLevel { return -1 }
      return max(-6, min(2, 6 - 2 * abs(level - otherLevel)))
    }
    return runs.map { Match(range: $0.lowerBound * step..<$0.upperBound * step, offset: best.offset * step) }
      .filter { $0.range.count >= Self.minDuration }
  }

  private struct LevelFit {
    let offset: Int
    /// How much louder this episode is.
    let gain: Int
    let error: Double
  }

  private func fit(_ range: Range<Int>, at offset: Int) -> LevelFit? {
    let indices = overlap(range, at: offset)
    let differences = stride(from: indices.lowerBound, to: indices.upperBound, by: 1 + indices.count / 400)
      .map { Int(own.levels[$0]) - Int(other.levels[$0 + offset]) }
    guard !differences.isEmpty else { return nil }
    let gain = differences.sorted()[differences.count / 2]
    let error = differences.reduce(0) { $0 + min(6, abs($1 - gain)) }
    return LevelFit(offset: offset, gain: gain, error: Double(error) / Double(differences.count))
  }

  private func overlap(_ range: Range<Int>, at offset: Int) -> Range<Int> {
    range.clamped(to: own.levels.indices).clamped(to: -offset..<other.levels.count - offset)
  }

  /// The ranges with a positive sum of scores. Each ends at its peak, once the sum has fallen `maxLoss` below that.
  private static func runs(in indices: Range<Int>, maxLoss: Int, score: (Int) -> Int) -> [Range<Int>] {
    var runs: [Range<Int>] = []
    var run = indices.prefix(0)
    var sum = 0
    var peak = 0
    for index in indices {
      sum += score(index)
      if sum > peak {
        peak = sum
        run = run.lowerBound..<index + 1
      } else if sum <= max(0, peak - maxLoss) {
        if !run.isEmpty { runs.append(run) }
        run = index + 1..<index + 1
        sum = 0
        peak = 0
      }
    }
    return run.isEmpty ? runs : runs + [run]
  }
}

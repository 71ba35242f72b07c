// How good recommendations are, by what the same people watched besides.

import Base
import Glibc

/// A profile whose latest viewings were kept from the training.
public struct HeldOutProfile: Sendable {
  public let accountID: UUID
  /// The earlier viewings, the latest first.
  public let history: [SeenTitle]
  /// Slots.
  public let heldOut: Set<Int>

  public init(accountID: UUID, history: [SeenTitle], heldOut: Set<Int>) {
    self.accountID = accountID
    self.history = history
    self.heldOut = heldOut
  }
}

/// Measures over profiles, of what was kept from the training and then found among the first recommendations.
public struct Evaluation: Equatable, Sendable {
  /// How many recommendations each measure looks at.
  static let recallDepth = 20
  static let gainDepth = 10

  public let subject: String
  public private(set) var profiles = 0
  private var recalls = 0.0
  private var gains = 0.0

  public init(of subject: String = "") { self.subject = subject }

  /// Recall@20: the share of what was to be found, of 20 titles at most, that is among the first 20. The mean over
  /// profiles.
  public var recall: Double { profiles == 0 ? 0 : recalls / Double(profiles) }

  /// NDCG@10: the same for 10, where a title counts less the later it comes (K. Järvelin, J. Kekäläinen, "Cumulated
  /// gain-based evaluation of IR techniques", 2002).
  public var gain: Double { profiles == 0 ? 0 : gains / Double(profiles) }

  /// Counts a profile.
  /// - Parameters:
  ///   - recommended: slots, the best first; 20 of them are looked at.
  ///   - watched: what the profile has watched that was kept from the training. Without any it does not count.
  public mutating func add(recommended: [Int], watched: Set<Int>) {
    guard !watched.isEmpty else { return }
    profiles += 1
    let hits = recommended.prefix(Self.recallDepth).map(watched.contains)
    recalls += Double(hits.count { $0 }) / Double(min(watched.count, Self.recallDepth))
    let gained = hits.prefix(Self.gainDepth).enumerated().reduce(0) { $0 + ($1.element ? Self.worth($1.offset) : 0) }
    gains += gained / (0..<min(watched.count, Self.gainDepth)).reduce(0) { $0 + Self.worth($1) }
  }

  private static func worth(_ place: Int) -> Double { 1 / log2(Double(place) + 2) }
}

// The three tiers, and the limits of their built-in plans. Each of an operator's own plans belongs to one tier.

import Web

/// The smallest first.
public enum Plan: String, CaseIterable, Sendable, APIValue {
  case basic, standard, premium

  public static let names = allCases.map(\.rawValue)

  /// As the store has it; an account without one has the least that there is.
  public init(stored text: String?) { self = text.flatMap { Plan(rawValue: $0.lowercased()) } ?? .basic }

  /// The smallest has 0.
  public var rank: Int { Self.allCases.firstIndex(of: self) ?? 0 }

  /// Lines of the largest picture: HD ready, full HD, ultra HD.
  var maxLines: Int {
    switch self {
    case .basic: 720
    case .standard: 1080
    case .premium: 2160
    }
  }

  /// Devices that may play at once.
  var maxStreams: Int {
    switch self {
    case .basic: 1
    case .standard: 2
    case .premium: 4
    }
  }

  /// Titles that its devices may keep, in all.
  var maxDownloads: Int {
    switch self {
    case .basic: 5
    case .standard: 15
    case .premium: 50
    }
  }
}

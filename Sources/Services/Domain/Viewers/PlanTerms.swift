// A plan as an operator defines it. Licence windows and `marquee.users` know only its tier, which is a `Plan`.

import Web

public struct PlanTerms: Equatable, Sendable {
  public enum Interval: String, CaseIterable, Sendable, APIValue { case month, year, free }

  public var id: String
  public var name: String
  public var interval = Interval.month
  public var limits: PlanLimits

  /// The built-in plan of a tier.
  public init(_ tier: Plan) {
    id = tier.rawValue
    name = id.prefix(1).uppercased() + id.dropFirst()
    limits = PlanLimits(tier)
  }

  public init() { self.init(.basic) }

  public var isBuiltIn: Bool { self == PlanTerms(limits.tier) }
  public var isFree: Bool { interval == .free }
}

/// What a plan lets an account do.
public struct PlanLimits: Equatable, Sendable {
  public var tier: Plan
  /// Devices that may play at once.
  public var maxStreams: Int
  /// Titles that its devices may keep, in all.
  public var maxDownloads: Int
  /// The highest resolution: 1080 for 1080p.
  public var maxLines: Int

  public init(_ tier: Plan) {
    self.tier = tier
    maxStreams = tier.maxStreams
    maxDownloads = tier.maxDownloads
    maxLines = tier.maxLines
  }

  /// Whether these allow everything that the others do.
  public func covers(_ other: PlanLimits) -> Bool { coversStreams(of: other) && maxDownloads >= other.maxDownloads }

  public func coversStreams(of other: PlanLimits) -> Bool {
    tier.rank >= other.tier.rank && maxStreams >= other.maxStreams && maxLines >= other.maxLines
  }
}

// Whom the reports credit with a title's viewing. It has no effect on who may watch.

/// A licensor that takes the place of a title's usual one in some countries, for some time, or both.
public struct LicensorTerm: Hashable, Sendable {
  public var name: String
  /// ISO 3166. Empty means all.
  public var territories: Set<String> = []
  /// As `2026-12-24`, in UTC. Both days are included.
  public var firstDay: String?
  public var lastDay: String?

  public init(name: String) { self.name = name }

  fileprivate func covers(_ country: String, on day: String) -> Bool {
    (territories.isEmpty || territories.contains(country)) && (firstDay ?? day) <= day && day <= (lastDay ?? day)
  }
}

extension Title {
  public var hasLicensor: Bool { licensor != nil || !otherLicensors.isEmpty }

  /// - Parameter day: as `2026-12-24`.
  public func licensor(in country: String, on day: String) -> String? {
    otherLicensors.first { $0.covers(country, on: day) }?.name ?? licensor
  }
}

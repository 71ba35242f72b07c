// Time zones by name: America/New_York, or PST. The rules are those of the system's tzdata, read once.
//
// An abbreviation means its region's clock at that moment, summer time included, as it does for Cassandra. Those by
// which people mean several regions (IST, BST) are none here; Java guesses.

import CZones

/// What the clocks of a region have shown, and will by today's rules. Times are in seconds.
public struct TimeZone {
  private let name: String

  /// Nil for an unknown name. Letter case matters.
  public init?(named name: String) {
    self.name = Self.abbreviations[name] ?? name
    guard !name.utf8.contains(0), unsafe czones_has(self.name) else { return nil }
  }

  /// Leaves this process only the few zones in Cluster/Simulation/zoneinfo. Call it before any zone is looked up.
  public static func useFixedRules() { czones_use_fixed() }

  /// The moment at which a clock there shows a time, the first of two; a time that is left out in spring is as long
  /// after the change as it seems.
  public func moment(ofLocal local: Int64) -> Int64 { unsafe czones_moment(name, local) }

  /// How far its clocks are ahead of UTC at a moment.
  public func offset(at moment: Int64) -> Int64 { unsafe czones_offset(name, moment) }

  private static let abbreviations = [
    "PST": "America/Los_Angeles", "PDT": "America/Los_Angeles", "PT": "America/Los_Angeles", "MST": "America/Denver",
    "MDT": "America/Denver", "CST": "America/Chicago", "CDT": "America/Chicago", "CT": "America/Chicago",
    "EST": "America/New_York", "EDT": "America/New_York", "ET": "America/New_York", "AST": "America/Halifax",
    "ADT": "America/Halifax", "NST": "America/St_Johns", "NDT": "America/St_Johns", "AKST": "America/Anchorage",
    "AKDT": "America/Anchorage", "HST": "Pacific/Honolulu", "BRT": "America/Sao_Paulo",
    "ART": "America/Argentina/Buenos_Aires", "WET": "Europe/Lisbon", "WEST": "Europe/Lisbon", "CET": "Europe/Paris",
    "CEST": "Europe/Paris", "EET": "Europe/Athens", "EEST": "Europe/Athens", "MSK": "Europe/Moscow",
    "SAST": "Africa/Johannesburg", "CAT": "Africa/Maputo", "EAT": "Africa/Nairobi", "WAT": "Africa/Lagos",
    "PKT": "Asia/Karachi", "SGT": "Asia/Singapore", "HKT": "Asia/Hong_Kong", "JST": "Asia/Tokyo", "KST": "Asia/Seoul",
    "AWST": "Australia/Perth", "AEST": "Australia/Sydney", "AEDT": "Australia/Sydney", "NZST": "Pacific/Auckland",
    "NZDT": "Pacific/Auckland",
  ]
}

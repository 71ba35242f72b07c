// An edge as operators register it.

import Base
import Media
import Placement
import Web

public struct EdgeRecord: APIObject, Equatable, Sendable {
  public static let blank = EdgeRecord()
  private static let maxPrefixes = 1000
  private static let maxCapacityBytes: Int64 = 256 << 40

  public var name = ""
  public var url = ""
  public var site = ""
  public var region = "default"
  public var countries: [String] = []
  public var capacityBytes: Int64 = 0
  public var prefixes = ["0.0.0.0/0", "::/0"]
  public var fill = FillSettings()
  /// Nil for one that was registered before there were probes.
  public var isProbed: Bool?

  public mutating func list(_ field: inout APIFields) {
    field("name", &name, "Letters, digits, dots, dashes and underscores.", read: Self.name)
    field("url", &url, "Where players and other edges reach it, such as https://edge1.example.", read: Self.origin)
    field("site", &site, "Edges of one site share out the catalogue, and fill from each other first.", read: Self.name)
    field("region", &region, "Sites of one region share a forecast.", presence: .defaulted, read: Self.name)
    field("countries", &countries, "Whose plays forecast the region. Empty: everybody's.", presence: .defaulted) {
      try $0.items(max: 250).map { try $0.country() }
    }
    field("capacity_bytes", &capacityBytes, "The most that its cache may hold.") {
      try $0.integer(in: 1 << 20...Self.maxCapacityBytes)
    }
    field(
      "prefixes", &prefixes, "The client networks that it serves. Default: all. Empty: it serves only other edges.",
      presence: .defaulted
    ) { try $0.items(max: Self.maxPrefixes).map(Self.prefix) }
    field("fill", &fill, presence: .defaulted)
    field("probe", &isProbed, "Default: true. With false, it is offered although the nodes cannot reach its URL.")
  }

  public mutating func validate(_ request: RequestValue) throws(Problem) {
    guard name != Pathway.originID else { throw request["name"].refused("The name origin stands for the nodes.") }
  }

  /// The characters are those that HLS allows in a pathway's ID.
  public static func isName(_ text: String) -> Bool {
    text.first != "." && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) }
  }

  private static func name(_ value: RequestValue) throws(Problem) -> String {
    let text = try value.text(maxBytes: 63)
    guard isName(text) else {
      throw value.refused("Use only letters, digits, dots, dashes and underscores, and no dot at the start.")
    }
    return text
  }

  private static func origin(_ value: RequestValue) throws(Problem) -> String {
    guard let origin = origin(of: try value.text()) else {
      throw value.refused("Expected http:// or https://, a host name or IPv4 address, an optional port and no path.")
    }
    return origin
  }

  /// A URL without a path, as browsers write it; nil for anything else. A Content-Security-Policy cannot name an IPv6
  /// address, so such a host needs a name.
  public static func origin(of url: String) -> String? {
    let text = (url.hasSuffix("/") ? String(url.dropLast()) : url).lowercased()
    guard let scheme = ["http://", "https://"].first(where: text.hasPrefix) else { return nil }
    let parts = text.dropFirst(scheme.count).split(separator: ":", omittingEmptySubsequences: false)
    guard parts.count <= 2, isHost(parts[0]) else { return nil }
    guard parts.count == 2 else { return text }
    guard let port = UInt16(parts[1]), port > 0 else { return nil }
    return scheme + parts[0] + (port == (scheme == "http://" ? 80 : 443) ? "" : ":\(port)")
  }

  private static func isHost(_ text: Substring) -> Bool {
    let labels = text.split(separator: ".", omittingEmptySubsequences: false)
    if labels.last?.allSatisfy(\.isNumber) == true { return InternetAddress.bytes(String(text)) != nil }
    return labels.allSatisfy { label in
      !label.isEmpty && label.first != "-"
        && label.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") }
    }
  }

  private static func prefix(_ value: RequestValue) throws(Problem) -> String {
    let text = try value.text()
    guard IPPrefix(text) != nil else {
      throw value.refused("Expected a network such as 192.0.2.0/24 or 2001:db8::/32, with its host bits zero.")
    }
    return text
  }
}

/// When and how fast an edge fetches the files of its plan.
public struct FillSettings: APIObject, Equatable, Sendable {
  public static let blank = FillSettings()

  public var window = "02:00-14:00"
  public var bitsPerSecond: Int64 = 1_200_000_000
  public var dailyBytes: Int64 = 6_500_000_000_000

  public init() {}

  public mutating func list(_ field: inout APIFields) {
    field("window", &window, "The off-peak hours in UTC, or `always`.", presence: .defaulted) { value in
      let text = try value.text()
      guard Self.minutes(of: text) != nil else { throw value.refused("Expected UTC times as 02:00-14:00, or always.") }
      return text
    }
    field("bits_per_second", &bitsPerSecond, presence: .defaulted) { try $0.integer(in: 100_000...1 << 40) }
    field("daily_bytes", &dailyBytes, "The most that one window may fetch.", presence: .defaulted) {
      try $0.integer(in: 0...1 << 50)
    }
  }

  public func isOpen(atSeconds time: Int64) -> Bool {
    guard let (start, length) = Self.minutes(of: window) else { return false }
    return (time / 60 - start) % Self.dayMinutes < length
  }

  /// A number that rises by one whenever the window opens.
  public func day(atSeconds time: Int64) -> Int64 {
    (time / 60 - (Self.minutes(of: window)?.start ?? 0)) / Self.dayMinutes
  }

  private static let dayMinutes: Int64 = 1440

  /// A window may span midnight.
  private static func minutes(of window: String) -> (start: Int64, length: Int64)? {
    if window == "always" { return (0, dayMinutes) }
    let text = window.replacing("-24:00", with: "-00:00")
    let times = text.split(separator: "-", omittingEmptySubsequences: false).map { time -> Int64? in
      let parts = time.split(separator: ":", omittingEmptySubsequences: false).map { UInt8($0).map(Int64.init) }
      guard parts.count == 2, let hour = parts[0], let minute = parts[1], hour < 24, minute < 60 else { return nil }
      return hour * 60 + minute
    }
    guard times.count == 2, let start = times[0], let end = times[1], start != end else { return nil }
    return (start, (end - start + dayMinutes) % dayMinutes)
  }
}

// A costs file. `Tools/bench --size` writes `paced`, which has the cost of each request at its real pace. The rest is
// from saturated nodes (`Tools/bench --services --output`) and from several sizes (`Tools/bench --scale --costs`).

import Base

/// Why no size can be told, for a person.
public struct SizingFailure: Error, Equatable, CustomStringConvertible {
  public var description: String
}

public struct Costs {
  public static var builtIn: [UInt8] { PackageResources.costs_json }

  /// The files of earlier releases lack these, and get the built-in ones.
  private static let laterParts = [
    ["scale"], ["operations", "steering"], ["operations", "refresh"], ["disk_bytes", "event"],
  ]

  private let json: JSON
  /// When and where they were measured.
  public let origin: String

  /// - Throws: where it is no JSON, or has no date.
  public init(_ bytes: [UInt8]) throws(SizingFailure) {
    guard let json = try? JSON(parsing: bytes), let date = json["date"]?.string else {
      throw SizingFailure(
        description: "the costs file must be JSON with a date; create one with Tools/bench --size --output")
    }
    self.json = json
    let source = json["paced"] ?? json
    origin = (source["date"]?.string ?? date) + (source["machine"]?.string.map { " (\($0))" } ?? "")
  }

  var isPaced: Bool { json["paced"] != nil }

  /// The keys under `scale`, each of which is a number of nodes.
  var measuredSizes: [(key: String, nodes: Double)] {
    (value(at: ["scale"])?.members ?? []).compactMap { size in
      Double(size.key).flatMap { $0 >= 1 && $0.isFinite ? (size.key, $0) : nil }
    }
  }

  private func value(at path: [String]) -> JSON? {
    let isBuiltIn = Self.laterParts.contains { path.starts(with: $0) && Self.value(at: $0, in: json) == nil }
    return Self.value(at: path, in: isBuiltIn ? try? JSON(parsing: Self.builtIn) : json)
  }

  private static func value(at path: [String], in json: JSON?) -> JSON? { path.reduce(json) { $0?[$1] } }

  /// The seconds between two such requests of one stream.
  func interval(_ operation: String, inEarlierReleases usual: Double) throws(SizingFailure) -> Double {
    value(at: ["interval_s", operation]) == nil ? usual : max(1, try number("interval_s", operation))
  }

  func number(_ path: String...) throws(SizingFailure) -> Double {
    let found = value(at: path)
    guard let number = found?.number, (0...1e12).contains(number) else {
      throw SizingFailure(description: "the costs file needs a number from 0 to 1e12 at \(path.joined(separator: "."))")
    }
    return number
  }
}

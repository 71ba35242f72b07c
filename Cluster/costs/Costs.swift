// What operations cost on three nodes, as `Tools/bench --services --output` writes it to `costs.json`.

import Base

/// Why no size can be told, for a person.
public struct SizingFailure: Error, Equatable, CustomStringConvertible {
  public var description: String
}

public struct Costs {
  public static var builtIn: [UInt8] { PackageResources.costs_json }

  private let json: JSON
  /// When and where they were measured.
  public let origin: String

  /// - Throws: where it is no JSON, or has no date.
  public init(_ bytes: [UInt8]) throws(SizingFailure) {
    guard let json = try? JSON(parsing: bytes), let date = json["date"]?.string else {
      throw SizingFailure(
        description: "the costs file must be JSON with a date; create one with Tools/bench --services --output")
    }
    self.json = json
    origin = date + (json["machine"]?.string.map { " (\($0))" } ?? "")
  }

  func number(_ path: String...) throws(SizingFailure) -> Double {
    let found = path.reduce(Optional(json)) { $0?[$1] }
    guard let number = found?.number, (0...1e12).contains(number) else {
      throw SizingFailure(description: "the costs file needs a number from 0 to 1e12 at \(path.joined(separator: "."))")
    }
    return number
  }
}

// Errors or warnings about a file, grouped by message, so that a fault on 30,000 lines is reported once.

public final class Findings {
  public struct Group: Equatable, Sendable {
    public var message: String
    /// The first value that caused it.
    public var example: String?
    /// The first few.
    public var lines: [Int] = []
    public var count = 0
  }

  private static let maxGroups = 200
  private static let maxLines = 5

  /// In order of first occurrence.
  public private(set) var groups: [Group] = []
  private var indexes: [String: Int] = [:]

  public init() {}

  /// - Parameter message: the same for every occurrence; what differs belongs in `example`.
  public func add(_ message: String, line: Int? = nil, example: String? = nil) {
    let fits = groups.count < Self.maxGroups || indexes[message] != nil
    let message = fits ? message : "More than \(Self.maxGroups) different messages; the others are not listed."
    let index = indexes[message] ?? groups.count
    if index == groups.count {
      indexes[message] = index
      groups.append(Group(message: message, example: fits ? example?.shortened : nil))
    }
    groups[index].count += 1
    if let line, groups[index].lines.count < Self.maxLines { groups[index].lines.append(line) }
  }
}

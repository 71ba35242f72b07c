// What was ended (a device's session, a title's licence), and who still got through with it: from the moment that an
// end was answered nobody may.

/// Times are nanoseconds of the clients' clock.
public struct EndHistory {
  private var ends: [String: Int64] = [:]
  private var uses: [(name: String, span: Span)] = []

  public init() {}

  public var count: Int { ends.count }

  /// Whoever asked for the end was told that it is done.
  public mutating func ended(_ name: String, _ span: Span) {
    ends[name] = min(ends[name] ?? .max, span.ended)
  }

  /// Somebody was let through with it.
  public mutating func used(_ name: String, _ span: Span) { uses.append((name, span)) }

  public var problems: [String] {
    uses.compactMap { use in
      guard let end = ends[use.name], use.span.began > end else { return nil }
      return "\(use.name) was used at node \(use.span.node + 1) at \(use.span.began); it had ended at \(end)"
    }
  }
}

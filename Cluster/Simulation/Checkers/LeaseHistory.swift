// Who held a lease, and what each holder wrote behind its fence. Whoever has been told that the lease is its own must
// never see a former holder's write come after that.

/// By key.
public struct LeaseHistory {
  private struct Write {
    var fence: Int64
    var span: Span
    var isAcknowledged = false
  }

  private var grants: [Int32: [(fence: Int64, span: Span)]] = [:]
  private var writes: [Int32: [Int64: Write]] = [:]

  public init() {}

  public var keys: [Int32] { grants.keys.sorted() }
  public var count: Int { writes.values.reduce(0) { $0 + $1.count } }

  /// Somebody was told that the lease is its own.
  public mutating func granted(_ key: Int32, fence: Int64, _ span: Span) {
    grants[key, default: []].append((fence, span))
  }

  /// - Parameter value: each holder's grow, and no two writes have one.
  public mutating func sent(_ key: Int32, _ value: Int64, fence: Int64, began: Int64) {
    writes[key, default: [:]][value] = Write(fence: fence, span: Span(began: began, ended: .max, node: 0))
  }

  public mutating func acknowledged(_ key: Int32, _ value: Int64, _ span: Span) {
    writes[key]?[value]?.span = span
    writes[key]?[value]?.isAcknowledged = true
  }

  /// What does not fit together.
  /// - Parameter last: the value that is there in the end.
  public func problems(_ key: Int32, last: Int64?) -> [String] {
    let grants = (grants[key] ?? []).sorted { $0.fence < $1.fence }
    var problems: [String] = []
    for (one, other) in zip(grants, grants.dropFirst()) where one.fence == other.fence {
      problems.append("lease \(key) was granted twice with fence \(one.fence)")
    }
    let writes = (writes[key] ?? [:]).sorted { $0.key < $1.key }
    for (value, write) in writes where write.isAcknowledged {
      if let next = grants.first(where: { $0.fence > write.fence && $0.span.ended < write.span.began }) {
        problems.append("lease \(key): \(value) was written with fence \(write.fence) after \(next.fence) was granted")
      }
    }
    // Each write that stands is newer than all that were acknowledged.
    let newest = writes.filter(\.value.isAcknowledged).max { ($0.value.fence, $0.key) < ($1.value.fence, $1.key) }
    let found = last.flatMap { value in self.writes[key]?[value].map { (fence: $0.fence, value: value) } }
    if last != nil, found == nil { problems.append("lease \(key) holds \(last ?? 0), which nobody wrote") }
    if let newest, found.map({ $0 < (newest.value.fence, newest.key) }) ?? (last == nil) {
      problems.append("lease \(key) holds \(last.map(String.init) ?? "nothing"): \(newest.key) was acknowledged")
    }
    return problems
  }
}

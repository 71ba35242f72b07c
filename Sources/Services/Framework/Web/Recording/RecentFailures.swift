// A node's recent failed requests, in bounded memory. When that is full, the kind of failure that takes the most bytes
// loses its oldest entries, so a flood of one kind evicts no rarer one.

import Base
import HTTP

/// Loop-bound.
public final class RecentFailures {
  private static let blockEntries = 128
  /// An upper estimate of a string's reference and allocation header.
  private static let stringOverheadBytes = 80

  /// No client chooses these values, so their number is bounded.
  private struct Kind: Hashable {
    var operation: String
    var status: Int
    var problem: String
  }

  private struct Entry {
    var id: UUID
    var atMilliseconds: Int64
    var account: UUID?
    var method: HTTPMethod?
    var causeIndex: UInt8
    var durationMilliseconds: Int32
  }

  /// Entries that share their causes, and are dropped together.
  private struct Block {
    var entries: [Entry] = []
    var causes: [FailureCause] = []
    var bytes = 0
  }

  private final class History {
    let kind: Kind
    let pattern: String
    /// Oldest first.
    var blocks: [Block] = []
    var bytes = 0
    var droppedCount = 0
    var droppedUntilMilliseconds: Int64 = 0

    init(_ kind: Kind, pattern: String) {
      self.kind = kind
      self.pattern = pattern
    }
  }

  private struct Match {
    var history: History
    var entry: Entry
    var cause: FailureCause
  }

  private let maxBytes: Int
  private let sinceMilliseconds: Int64
  private var byKind: [Kind: History] = [:]
  private var histories: [History] = []
  private(set) var bytes = 0

  public init(sinceMilliseconds: Int64, maxBytes: Int = 8 << 20) {
    self.sinceMilliseconds = sinceMilliseconds
    self.maxBytes = maxBytes
  }

  func add(_ request: FinishedRequest) {
    guard let id = FailureQuery.requestID(request.id) else { return }
    let history = history(of: request)
    if (history.blocks.last?.entries.count ?? .max) >= Self.blockEntries { history.blocks.append(Block()) }
    let added = Self.append(request, id: id, to: &history.blocks[history.blocks.count - 1])
    history.bytes += added
    bytes += added
    while bytes > maxBytes, let largest = histories.max(by: { $0.bytes < $1.bytes }) {
      let oldest = largest.blocks.removeFirst()
      largest.droppedCount += oldest.entries.count
      largest.droppedUntilMilliseconds = oldest.entries.last?.atMilliseconds ?? 0
      largest.bytes -= oldest.bytes
      bytes -= oldest.bytes
    }
  }

  private func history(of request: FinishedRequest) -> History {
    let kind = Kind(operation: request.operation, status: request.status, problem: request.problem)
    if let known = byKind[kind] { return known }
    let history = History(kind, pattern: request.pattern)
    byKind[kind] = history
    histories.append(history)
    return history
  }

  /// - Returns: the bytes that the block has grown by.
  private static func append(_ request: FinishedRequest, id: UUID, to block: inout Block) -> Int {
    let before = block.bytes
    if block.entries.isEmpty {
      block.entries.reserveCapacity(blockEntries)
      block.bytes += block.entries.capacity * MemoryLayout<Entry>.stride
    }
    let causeIndex = block.causes.lastIndex(of: request.cause) ?? block.causes.count
    if causeIndex == block.causes.count {
      block.causes.append(request.cause)
      for text in request.cause.replicas + [request.cause.text] { block.bytes += stringOverheadBytes + text.utf8.count }
    }
    block.entries.append(
      Entry(
        id: id, atMilliseconds: request.atMilliseconds, account: request.account, method: request.method,
        causeIndex: UInt8(causeIndex), durationMilliseconds: Int32(clamping: request.durationMicroseconds / 1000)))
    return block.bytes - before
  }

  /// - Parameter node: this node's address.
  public func report(_ query: FailureQuery, node: String) -> FailureReport {
    var source = FailureReport.Source(address: node, sinceMilliseconds: sinceMilliseconds)
    var matches: [Match] = []
    for history in histories {
      let enough = matches.count + query.limit
      for block in history.blocks.reversed() {
        for entry in block.entries.reversed() where query.matches(request: entry.id, account: entry.account) {
          source.matchCount += 1
          guard matches.count < enough else { continue }
          matches.append(Match(history: history, entry: entry, cause: block.causes[Int(entry.causeIndex)]))
        }
      }
      guard history.droppedCount > 0 else { continue }
      source.dropped.append(
        FailureReport.Dropped(
          operation: history.kind.operation, status: history.kind.status, problem: history.kind.problem,
          count: history.droppedCount, untilMilliseconds: history.droppedUntilMilliseconds))
    }
    matches.sort { $0.entry.atMilliseconds > $1.entry.atMilliseconds }
    return FailureReport(failures: matches.prefix(query.limit).map { Self.failure($0, node: node) }, nodes: [source])
  }

  private static func failure(_ match: Match, node: String) -> FailureReport.Failure {
    let entry = match.entry
    let kind = match.history.kind
    return FailureReport.Failure(
      atMilliseconds: entry.atMilliseconds, node: node, requestID: Hex.encode(entry.id.bytes), account: entry.account,
      method: entry.method?.rawValue ?? "", route: match.history.pattern, operation: kind.operation,
      status: kind.status, durationMilliseconds: Int(entry.durationMilliseconds), problem: kind.problem,
      cause: match.cause.text, replicas: match.cause.replicas)
  }
}

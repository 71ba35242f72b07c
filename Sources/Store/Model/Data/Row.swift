// A row's cells are spans of the bytes that it was stored or received as, so reading one copies no value.

import Base

/// One row, or one mutation's share of it; its clustering is beside it (`Entry.clustering`).
public struct Row: Equatable, Sendable {
  public var liveness: Liveness?
  public var deletion: Deletion?
  /// By column, each once.
  public var collectionDeletions: [CollectionDeletion]
  /// By column, then path; each once.
  public var spans: [CellSpan] = []
  /// What the spans point into. It may hold more, such as the values of cells that were removed.
  public internal(set) var bytes: [UInt8] = []

  public init(liveness: Liveness? = nil, deletion: Deletion? = nil, collectionDeletions: [CollectionDeletion] = []) {
    self.liveness = liveness
    self.deletion = deletion
    self.collectionDeletions = collectionDeletions
  }

  public init(
    liveness: Liveness? = nil, deletion: Deletion? = nil, collectionDeletions: [CollectionDeletion] = [], cells: [Cell]
  ) {
    self.init(liveness: liveness, deletion: deletion, collectionDeletions: collectionDeletions)
    for cell in cells { append(cell) }
  }

  /// Each access copies every cell. Use `spans` and `append` in a loop.
  public var cells: [Cell] {
    get { spans.map { $0.mapBytes { Array(bytes[$0]) } } }
    set {
      self = Row(liveness: liveness, deletion: deletion, collectionDeletions: collectionDeletions, cells: newValue)
    }
  }

  public static func == (a: Row, b: Row) -> Bool {
    a.liveness == b.liveness && a.deletion == b.deletion && a.collectionDeletions == b.collectionDeletions
      && a.cells == b.cells
  }

  public var isEmpty: Bool { liveness == nil && deletion == nil && collectionDeletions.isEmpty && spans.isEmpty }

  /// Whether a reader sees the row.
  public func isLive(nowInSeconds: Int64) -> Bool {
    if let liveness, liveness.isLive(nowInSeconds: nowInSeconds) { return true }
    return spans.contains { $0.isLive(nowInSeconds: nowInSeconds) }
  }

  /// The value of a column that has one cell, even if it has expired.
  public func value(ofColumn id: UInt16) -> [UInt8]? {
    spans.first { $0.column == id }?.value.map { Array(bytes[$0]) }
  }

  /// Adds bytes for spans to point into.
  public mutating func store(_ more: [UInt8]) -> Range<Int> {
    let start = bytes.count
    if bytes.isEmpty { bytes = more } else { bytes += more }
    return start..<bytes.count
  }

  public mutating func append(_ cell: Cell) {
    let span = cell.mapBytes { store($0) }
    spans.append(span)
  }

  /// Frees the bytes that no span points to, once they are the most.
  mutating func compactIfSparse() {
    guard bytes.count > 2 * estimatedEncodedBytes else { return }
    var kept = ByteWriter(reserving: estimatedEncodedBytes)
    spans = spans.map { span in
      span.mapBytes { range in
        kept.append(bytes, range)
        return (kept.count - range.count)..<kept.count
      }
    }
    bytes = kept.take()
  }

  var estimatedEncodedBytes: Int { spans.reduce(32) { $0 + 8 + ($1.path?.count ?? 0) + ($1.value?.count ?? 0) } }
}

extension Range<Int> {
  @inlinable public func shifted(by offset: Int) -> Range<Int> { (lowerBound + offset)..<(upperBound + offset) }
}

extension [UInt8] {
  /// The order of two of its parts as unsigned bytes: below 0, 0 or above 0.
  func compare(_ a: Range<Int>, _ b: Range<Int>) -> Int {
    for (x, y) in zip(a, b) where self[x] != self[y] { return Int(self[x]) - Int(self[y]) }
    return a.count - b.count
  }
}

// Reads several sorted runs as one sorted sequence: a k-way merge on a binary heap.

/// Loop-bound.
final class SortedRecords {
  private final class Cursor {
    /// Nil if all records are in `block`.
    let run: SortedRun?
    var block: [SortRecord]
    var index = 0

    init(run: SortedRun?, block: [SortRecord]) {
      self.run = run
      self.block = block
    }

    var record: SortRecord { block[index] }
  }

  /// Each cursor has a record, and the first has the smallest.
  private var heap: [Cursor] = []

  /// - Parameter records: sorted.
  init(_ runs: [SortedRun], and records: [SortRecord] = []) async throws {
    var cursors = [Cursor(run: nil, block: records)]
    for run in runs { cursors.append(Cursor(run: run, block: try await run.readBlock())) }
    heap = cursors.filter { !$0.block.isEmpty }.sorted { $0.record.precedes($1.record) }
  }

  /// Nil at the end.
  var first: SortRecord? { heap.first?.record }

  func removeFirst() async throws {
    let cursor = heap[0]
    cursor.index += 1
    if cursor.index == cursor.block.count {
      cursor.block = try await cursor.run?.readBlock() ?? []
      cursor.index = 0
    }
    if cursor.block.isEmpty {
      heap.swapAt(0, heap.count - 1)
      heap.removeLast()
    }
    siftDown()
  }

  private func siftDown() {
    var parent = 0
    while 2 * parent + 1 < heap.count {
      var child = 2 * parent + 1
      if child + 1 < heap.count, heap[child + 1].record.precedes(heap[child].record) { child += 1 }
      guard heap[child].record.precedes(heap[parent].record) else { return }
      heap.swapAt(child, parent)
      parent = child
    }
  }
}

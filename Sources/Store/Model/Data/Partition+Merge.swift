// Partitions as several replicas (or several versions in one store) know them, made one; and what one of them lacks.

import Base

extension Partition {
  /// One partition out of what several places know of it, with nothing left in it that a deletion hides.
  /// - Precondition: at least one, all of one key.
  public static func merged(_ parts: [Partition]) throws(DecodeError) -> Partition {
    precondition(!parts.isEmpty, "merging no partition")
    var deletion: Deletion?
    var ranges: [RangeDeletion] = []
    var rows: [Entry] = []
    for part in parts {
      precondition(part.key == parts[0].key, "merging partitions of different keys")
      for entry in part.entries {
        switch entry.kind {
        case .partitionDeletion:
          let next = try entry.deletion()
          deletion = deletion.map { $0.merged(with: next) } ?? next
        case .rangeDeletion: ranges.append(try entry.rangeDeletion())
        case .staticRow, .row: rows.append(entry)
        }
      }
    }
    rows.sort(by: Entry.precedes)
    var entries: [Entry] = []
    if let deletion { entries.append(.partitionDeletion(deletion)) }
    let disjoint = RangeDeletion.disjoint(ranges, above: deletion)
    for range in disjoint { entries.append(.rangeDeletion(range)) }
    try appendMerged(rows, hiddenBy: deletion, disjoint, to: &entries)
    return Partition(key: parts[0].key, entries: entries)
  }

  private static func appendMerged(
    _ rows: [Entry], hiddenBy deletion: Deletion?, _ ranges: [RangeDeletion], to entries: inout [Entry]
  ) throws(DecodeError) {
    var index = 0
    var range = 0
    while index < rows.count {
      let first = rows[index]
      var next = index + 1
      while next < rows.count, rows[next].kind == first.kind, rows[next].clustering == first.clustering { next += 1 }
      var outer = deletion
      if first.kind == .row {
        while range < ranges.count, !first.clustering.lexicographicallyPrecedes(ranges[range].end) { range += 1 }
        if range < ranges.count, !first.clustering.lexicographicallyPrecedes(ranges[range].start) {
          outer = ranges[range].deletion
        }
      }
      if next == index + 1, outer == nil {
        entries.append(first)
      } else {
        var row = try Row.merged(rows[index..<next])
        if let outer { row = row.hidden(by: outer) }
        if !row.isEmpty {
          entries.append(Entry(kind: first.kind, clustering: first.clustering, value: EntryCodec.encode(row)))
        }
      }
      index = next
    }
  }

  /// What `replica` lacks of this merged partition, to be written to it; nil where it lacks nothing.
  public func missing(from replica: Partition?) -> Partition? {
    guard let replica else { return entries.isEmpty ? nil : self }
    var lacking: [Entry] = []
    var known = 0
    for entry in entries {
      while known < replica.entries.count, Entry.precedes(replica.entries[known], entry) { known += 1 }
      if known < replica.entries.count, replica.entries[known] == entry { continue }
      lacking.append(entry)
    }
    return lacking.isEmpty ? nil : Partition(key: key, entries: lacking)
  }
}

extension RangeDeletion {
  /// The same deletions as ranges that do not overlap, in order, neighbours of one deletion joined, without what the
  /// partition's own deletion covers: one form for one meaning.
  public static func disjoint(_ ranges: [RangeDeletion], above partition: Deletion? = nil) -> [RangeDeletion] {
    let kept = ranges.filter { range in
      range.start.lexicographicallyPrecedes(range.end) && partition.map { range.deletion.supersedes($0) } ?? true
    }
    if kept.count <= 1 { return kept }
    let byStart = kept.sorted { $0.start.lexicographicallyPrecedes($1.start) }
    let ends = kept.map(\.end).sorted { $0.lexicographicallyPrecedes($1) }
    let bounds = mergeSorted(
      byStart.map(\.start), ends, precedes: { $0.lexicographicallyPrecedes($1) }, combine: { same, _ in same })
    var open = OpenRanges()
    var next = 0
    var result: [RangeDeletion] = []
    for (start, end) in zip(bounds, bounds.dropFirst()) where start != end {
      while next < byStart.count, !start.lexicographicallyPrecedes(byStart[next].start) {
        open.insert(byStart[next])
        next += 1
      }
      guard let strongest = open.strongest(at: start) else { continue }
      if let last = result.last, last.end == start, last.deletion == strongest {
        result[result.count - 1].end = end
      } else {
        result.append(RangeDeletion(start: start, end: end, deletion: strongest))
      }
    }
    return result
  }
}

/// A binary heap of range deletions, the strongest first. A queue's deletions ("all before x") are all open at once.
private struct OpenRanges {
  private var heap: [RangeDeletion] = []

  mutating func insert(_ range: RangeDeletion) {
    heap.append(range)
    var child = heap.count - 1
    while child > 0, isStronger(child, (child - 1) / 2) {
      heap.swapAt(child, (child - 1) / 2)
      child = (child - 1) / 2
    }
  }

  /// Forgets those at the top that end at or before `position`.
  mutating func strongest(at position: [UInt8]) -> Deletion? {
    while let top = heap.first, !position.lexicographicallyPrecedes(top.end) { removeTop() }
    return heap.first?.deletion
  }

  private mutating func removeTop() {
    heap.swapAt(0, heap.count - 1)
    heap.removeLast()
    var parent = 0
    while 2 * parent + 1 < heap.count {
      var child = 2 * parent + 1
      if child + 1 < heap.count, isStronger(child + 1, child) { child += 1 }
      guard isStronger(child, parent) else { return }
      heap.swapAt(child, parent)
      parent = child
    }
  }

  private func isStronger(_ a: Int, _ b: Int) -> Bool { heap[a].deletion.supersedes(heap[b].deletion) }
}

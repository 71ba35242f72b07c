// The index of one node: a few segments that never change, and which of their documents are gone. New documents come as
// a segment of their own; a document that is replaced or removed is crossed out where it stands. Segments of like size
// are merged, so that there are few: small ones at once, large ones wherever the caller has threads.
//
// How rare a word is counts crossed out documents, too, until their segment is merged.

/// A segment, and what has become of its documents since it was built.
struct LiveSegment: Sendable {
  let segment: SearchSegment
  var removed: BitSet
  /// By document, in 255ths.
  var popularity: [UInt8]

  init(_ segment: SearchSegment) {
    self.segment = segment
    removed = BitSet(count: segment.count)
    popularity = segment.facts.map(\.popularity)
  }

  /// Documents that are still there.
  var count: Int { segment.count - removed.population }

  mutating func remove(_ id: [UInt8]) {
    if let document = segment.ids.index(of: id) { removed.insert(document) }
  }

  mutating func set(popularity value: UInt8, of id: [UInt8]) {
    if let document = segment.ids.index(of: id) { popularity[document] = value }
  }
}

/// Finds titles. It belongs to one thread.
public final class SearchIndex {
  private(set) var segments: [LiveSegment] = []
  /// What was handed out to be merged elsewhere.
  private var merging: SegmentMerge?
  /// The tables of the last search.
  var matches = Matches()
  let stemmers = Stemmers()

  public init() {}

  /// How many documents there are.
  public var count: Int { segments.reduce(0) { $0 + $1.count } }
  /// Some may be those of documents that are gone.
  public var genres: Set<String> { Set(segments.lazy.flatMap(\.segment.genres.names)) }

  /// What it takes in memory.
  public var byteCount: Int {
    segments.reduce(0) { $0 + $1.segment.byteCount + $1.removed.words.count * 8 + $1.popularity.count }
  }

  /// Adds documents, or replaces those of the same ids. Many are better built elsewhere, as a `SearchSegment`.
  public func add(_ documents: [SearchDocument]) {
    for start in stride(from: 0, to: documents.count, by: SearchLimits.maxSegmentDocuments) {
      add(SearchSegment(Array(documents[start..<min(documents.count, start + SearchLimits.maxSegmentDocuments)])))
    }
  }

  public func add(_ segment: SearchSegment) {
    for document in 0..<segment.count { remove(Array(segment.ids[document])) }
    segments.append(LiveSegment(segment))
    mergeSmall()
  }

  /// - Parameter share: as `SearchDocument.popularity`.
  public func set(popularity share: Double, of id: String) {
    let key = Array(id.utf8)
    for index in segments.indices { segments[index].set(popularity: Facts.popularity(share), of: key) }
  }

  public func remove(_ ids: [String]) {
    for id in ids { remove(Array(id.utf8)) }
    mergeSmall()
  }

  private func remove(_ id: [UInt8]) {
    for index in segments.indices { segments[index].remove(id) }
  }
}

// MARK: Merging

extension SearchIndex {
  /// How many segments of like size there may be. Sizes are alike within a factor of as many.
  static let maxAlike = 4
  /// Up to so many documents are merged at once, a few milliseconds; more are for another thread.
  static let maxSmallMerge = 256
  /// Series with many episodes are too large for that, however few they are.
  private static let maxSmallMergeBytes = 256 << 10
  /// With more mergeable segments than that all merging is done at once: nobody seems to do it elsewhere.
  static let maxSegments = 48

  private func mergeSmall() {
    segments.removeAll { $0.count == 0 }
    while let merge = nextSmallMerge() { replace(merge, by: merge.run()) }
  }

  private func nextSmallMerge() -> SegmentMerge? {
    let mergeable = segments.count { $0.count < SearchLimits.maxSegmentDocuments / Self.maxAlike }
    if mergeable > Self.maxSegments { return nextMerge(maxDocuments: SearchLimits.maxSegmentDocuments) }
    guard let merge = nextMerge(maxDocuments: Self.maxSmallMerge) else { return nil }
    return merge.sources.reduce(0) { $0 + $1.segment.byteCount } <= Self.maxSmallMergeBytes ? merge : nil
  }

  /// What should be merged next, if anything: run it on any thread and give its segment to `finish`. Asking again gives
  /// up the one before.
  public func beginMerge() -> SegmentMerge? {
    merging = nil
    merging = nextMerge(maxDocuments: SearchLimits.maxSegmentDocuments)
    return merging
  }

  /// As `beginMerge`, for when nothing has changed for a while: a search looks into each segment, so all become one,
  /// unless those beside the largest are too small for the work.
  public func beginFullMerge() -> SegmentMerge? {
    let rest = count - (segments.map(\.count).max() ?? 0)
    let isDue = rest > max(Self.maxSmallMerge, count / 16) && count <= SearchLimits.maxSegmentDocuments
    merging = isDue ? SegmentMerge(sources: segments) : nil
    return merging
  }

  /// Puts the merged segment into the place of those it was made of. What was removed meanwhile stays removed.
  public func finish(_ merge: SegmentMerge, with segment: SearchSegment) {
    guard merge.isSame(as: merging) else { return }
    merging = nil
    replace(merge, by: segment)
    mergeSmall()
  }

  private func replace(_ merge: SegmentMerge, by segment: SearchSegment) {
    var merged = LiveSegment(segment)
    for source in merge.sources {
      guard let index = segments.firstIndex(where: { $0.segment === source.segment }) else { continue }
      let live = segments.remove(at: index)
      for (document, value) in live.popularity.enumerated() where value != live.segment.facts[document].popularity {
        if !live.removed.contains(document) { merged.set(popularity: value, of: Array(live.segment.ids[document])) }
      }
      guard live.removed != source.removed else { continue }
      for document in 0..<live.segment.count where live.removed.contains(document) {
        if !source.removed.contains(document) { merged.remove(Array(live.segment.ids[document])) }
      }
    }
    if merged.count > 0 { segments.append(merged) }
  }

  /// Segments that are alike and too many, or one of which a third is gone.
  private func nextMerge(maxDocuments: Int) -> SegmentMerge? {
    let free = segments.filter { live in !(merging?.sources.contains { $0.segment === live.segment } ?? false) }
    if let worn = free.first(where: { $0.removed.population * 3 > $0.segment.count && $0.count <= maxDocuments }) {
      return SegmentMerge(sources: [worn])
    }
    var alike: [Int: [LiveSegment]] = [:]
    for live in free {
      var size = 0
      while live.count >> (2 * (size + 1)) > 0 { size += 1 }
      alike[size, default: []].append(live)
    }
    for (_, sources) in alike.sorted(by: { $0.key < $1.key }) where sources.count >= Self.maxAlike {
      if sources.reduce(0, { $0 + $1.count }) <= maxDocuments { return SegmentMerge(sources: sources) }
    }
    return nil
  }
}

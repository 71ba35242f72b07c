// Several segments into one. Each document keeps its impacts and positions as they are coded; only its number changes.

/// Segments that are to become one, as they were when it was planned.
public struct SegmentMerge: Sendable {
  let sources: [LiveSegment]

  func isSame(as other: SegmentMerge?) -> Bool {
    guard let other else { return false }
    return sources.elementsEqual(other.sources) { $0.segment === $1.segment }
  }

  /// The new segment, without what was gone by then. A document takes 5 us or so.
  public func run() -> SearchSegment {
    var parts = SearchSegment.Parts()
    var genres = LabelsBuilder()
    var languages = LabelsBuilder()
    var numbers = sources.map { [Int32](repeating: -1, count: $0.segment.count) }
    for (source, document) in documentsById() {
      let segment = sources[source].segment
      numbers[source][document] = Int32(parts.ids.count)
      parts.ids.append(segment.ids[document])
      parts.titles.append(segment.titles[document])
      parts.otherNames.append(document, of: segment.otherNames)
      parts.facts.append(segment.facts[document])
      parts.episodes.append(document, of: segment.episodes)
      genres.append(segment.genres.names(at: document))
      languages.append(segment.languages.names(at: document))
    }
    parts.ids.trim()
    parts.titles.trim()
    parts.genres = genres.finish()
    parts.languages = languages.finish()
    parts.names = PostingsMerge(sources.map(\.segment.names), numbers: numbers).run()
    parts.synopses = PostingsMerge(sources.map(\.segment.synopses), numbers: numbers).run()
    parts.episodes.finish(with: PostingsMerge(sources.map(\.segment.episodes.postings), numbers: numbers).run())
    return SearchSegment(parts)
  }

  /// What is still there, in the order of ids.
  private func documentsById() -> [(source: Int, document: Int)] {
    var all: [(source: Int, document: Int)] = []
    for (source, live) in sources.enumerated() {
      for document in 0..<live.segment.count where !live.removed.contains(document) { all.append((source, document)) }
    }
    if sources.count == 1 { return all }
    return all.sorted { a, b in
      sources[a.source].segment.ids[a.document].lexicographicallyPrecedes(sources[b.source].segment.ids[b.document])
    }
  }
}

/// Walks through the words of several indexes side by side.
private struct PostingsMerge {
  private struct Source {
    var postings: Postings
    /// The new number of each document; -1 for those that are gone.
    var numbers: [Int32]
    var word = 0
    var cursor: PositionCursor
  }
  private struct Entry {
    var document: UInt16
    var impact: UInt8
    var source: Int
    var positions: Range<Int>
  }
  private var sources: [Source]
  private var entries: [Entry] = []

  init(_ postings: [Postings], numbers: [[Int32]]) {
    sources = zip(postings, numbers).map { Source(postings: $0, numbers: $1, cursor: PositionCursor($0, at: 0)) }
  }

  consuming func run() -> Postings {
    var builder = PostingsBuilder()
    while let word = leastWord() {
      entries.removeAll(keepingCapacity: true)
      var contributors = 0
      for index in sources.indices where isNext(word, in: index) {
        take(index)
        contributors += 1
      }
      if entries.isEmpty { continue }
      if contributors > 1 { entries.sort { $0.document < $1.document } }
      builder.begin(word)
      for entry in entries {
        builder.append(
          entry.document, impact: entry.impact, coded: sources[entry.source].postings.positions[entry.positions])
      }
    }
    return builder.finish()
  }

  private func leastWord() -> [UInt8]? {
    var least: ArraySlice<UInt8>?
    for source in sources where source.word < source.postings.words.count {
      let word = source.postings.words[source.word]
      if least.map({ word.lexicographicallyPrecedes($0) }) ?? true { least = word }
    }
    return least.map { Array($0) }
  }

  private func isNext(_ word: [UInt8], in index: Int) -> Bool {
    let source = sources[index]
    return source.word < source.postings.words.count && source.postings.words[source.word].elementsEqual(word)
  }

  /// Notes the postings of a source's next word and steps over it.
  private mutating func take(_ index: Int) {
    let word = sources[index].word
    for posting in sources[index].postings.range(words: word..<word + 1) {
      let start = sources[index].cursor.offset
      sources[index].cursor.move(to: posting + 1, in: sources[index].postings)
      let number = sources[index].numbers[Int(sources[index].postings.documents[posting])]
      guard number >= 0 else { continue }
      entries.append(
        Entry(
          document: UInt16(number), impact: sources[index].postings.impacts[posting], source: index,
          positions: start..<sources[index].cursor.offset))
    }
    sources[index].word += 1
  }
}

// The measuring itself, apart from files and clocks.

import Base
import Search

enum SearchBench {
  static let passes = 3

  static func document(_ json: JSON) -> SearchDocument {
    func texts(_ key: String) -> [String] { json[key]?.array?.compactMap(\.string) ?? [] }
    let episodes = (json["episodes"]?.array ?? []).map {
      SearchDocument.Episode(id: $0["id"]?.string ?? "", title: $0["title"]?.string ?? "")
    }
    return SearchDocument(
      id: json["id"]?.string ?? json["id"]?.integer.map { "\($0)" } ?? "", title: json["title"]?.string ?? "",
      people: texts("cast"), synopsis: json["synopsis"]?.string ?? "", genres: texts("genres"),
      year: Int(json["year"]?.integer ?? 0), episodes: episodes)
  }

  static func query(_ json: JSON) -> SearchQuery {
    var query = SearchQuery(
      json["text"]?.string ?? "", isComplete: json["complete"]?.bool ?? false, limit: Int(json["limit"]?.integer ?? 10),
      countsFacets: json["facets"]?.bool ?? false)
    query.filter.admitsEpisode = { _, _ in true }
    query.language = json["language"]?.string
    return query
  }

  /// One line about the index, then one for each query.
  static func run(
    _ titles: [SearchDocument], _ queries: [SearchQuery], cpuSeconds: () -> Double, nanoseconds: () -> Int64
  ) -> [JSON] {
    let start = cpuSeconds()
    let index = SearchIndex()
    index.add(titles)
    let built = cpuSeconds()
    var best = [Int64](repeating: .max, count: queries.count)
    var results = [SearchResults?](repeating: nil, count: queries.count)
    for _ in 0..<passes {
      for (number, query) in queries.enumerated() {
        let before = nanoseconds()
        results[number] = index.search(query)
        best[number] = min(best[number], nanoseconds() - before)
      }
    }
    let head = JSON.object([
      "titles": .integer(Int64(index.count)), "build_cpu_seconds": .number(built - start),
      "memory_bytes": .integer(Int64(index.byteCount)),
    ])
    return [head] + zip(best, results).map(line)
  }

  private static func line(_ nanoseconds: Int64, _ results: SearchResults?) -> JSON {
    let ids = results?.hits.map { JSON.string($0.id) } ?? []
    let total = results?.facets.map { JSON.integer(Int64($0.total)) } ?? .null
    let correction = results?.correction.map { JSON.string($0) } ?? .null
    return .object([
      "us": .number(Double(nanoseconds) / 1000), "ids": .array(ids), "total": total, "correction": correction,
      "work": .integer(Int64(results?.work ?? 0)),
    ])
  }
}

// Titles as TF-IDF vectors of length 1 over their words, genres, people and years, with an inverted index. The product
// of two vectors says how alike the titles are.

import Glibc
import Search

struct MetadataIndex: Sendable {
  /// A title's rarest words and people. Its genres and years are kept besides.
  private static let maxTerms = 24
  private static let maxPeople = 8
  private static let maxGenres = 8
  /// A common term leads only to its most prominent titles.
  private static let maxPostings = 256

  /// What a term counts, before its rarity.
  private enum Weight {
    static let synopsis: Float = 1
    static let name: Float = 1.5
    static let person: Float = 1.5
    /// A genre or a period.
    static let broad: Float = 2.5
  }

  private struct Term {
    var key: UInt32
    var weight: Float
  }

  /// A row for each title, and a column for each term.
  let vectors: SparseRows
  /// A row for each term.
  let postings: SparseRows

  /// - Parameter prominent: the places of all titles, the most prominent first.
  init(_ titles: [TitleMetadata?], prominent: [Int]) {
    var numbers: [UInt32: UInt32] = [:]
    var counts: [Int32] = []
    var all = SparseRows(columnCount: .max)
    for title in titles {
      for term in title.map(Self.terms) ?? [] {
        let number = numbers[term.key] ?? UInt32(counts.count)
        if number == counts.count {
          numbers[term.key] = number
          counts.append(0)
        }
        counts[Int(number)] += 1
        all.append(term.weight, at: Int(number))
      }
      all.endRow()
    }
    vectors = Self.weighted(all, counts: counts)
    postings = Self.postings(of: vectors, prominent: prominent)
  }

  private static func terms(of title: TitleMetadata) -> [Term] {
    func term(_ kind: String, _ text: String, _ weight: Float) -> Term {
      Term(key: Keywords.hash([kind.utf8, text.lowercased().utf8].joined()), weight: weight)
    }
    let name = Keywords.hashes(in: title.name)
    var terms = name.map { Term(key: $0, weight: Weight.name) }
    for key in title.keywords where !name.contains(key) { terms.append(Term(key: key, weight: Weight.synopsis)) }
    terms += title.people.prefix(maxPeople).map { term("person ", $0, Weight.person) }
    terms += title.genres.prefix(maxGenres).map { term("genre ", $0, Weight.broad) }
    if let year = title.year {
      // The periods overlap, so that no two neighbouring years share nothing.
      terms += [term("5 years ", "\(year / 5)", Weight.broad), term("10 years ", "\((year &+ 2) / 10)", Weight.broad)]
    }
    return terms
  }

  /// Leaves out the terms that only one title has, and so cannot make two alike.
  private static func weighted(_ all: SparseRows, counts: [Int32]) -> SparseRows {
    let rarities = counts.map { $0 > 1 ? log(Float(all.count + 1) / Float($0)) : 0 }
    var vectors = SparseRows(columnCount: counts.count)
    for title in all.indicesOfRows {
      var broad: [Term] = []
      var narrow: [Term] = []
      for index in all[title] where rarities[Int(all.columns[index])] > 0 {
        let term = Term(key: all.columns[index], weight: all.values[index] * rarities[Int(all.columns[index])])
        if all.values[index] == Weight.broad { broad.append(term) } else { narrow.append(term) }
      }
      if narrow.count > maxTerms { narrow.sort { $0.weight > $1.weight } }
      let kept = (broad + narrow.prefix(maxTerms)).sorted { $0.key < $1.key }
      let length = kept.reduce(0) { $0 + $1.weight * $1.weight }.squareRoot()
      for term in kept { vectors.append(term.weight / length, at: Int(term.key)) }
      vectors.endRow()
    }
    return vectors
  }

  private static func postings(of vectors: SparseRows, prominent: [Int]) -> SparseRows {
    var counts = [Int](repeating: 0, count: vectors.columnCount)
    var isListed = [Bool](repeating: false, count: vectors.values.count)
    for index in prominent.lazy.flatMap({ vectors[$0] }) where counts[Int(vectors.columns[index])] < maxPostings {
      counts[Int(vectors.columns[index])] += 1
      isListed[index] = true
    }
    var listed = SparseRows(columnCount: vectors.columnCount)
    for title in vectors.indicesOfRows {
      for index in vectors[title] where isListed[index] {
        listed.append(vectors.values[index], at: Int(vectors.columns[index]))
      }
      listed.endRow()
    }
    return listed.transposed()
  }

  /// Predicts a figure of every title from its terms, by a linear regression with a few passes of gradient descent.
  /// - Parameter known: nil for a title that says nothing.
  func regression(on known: [Float?]) -> [Float] {
    let passes = 3
    let step: Float = 0.1
    let values = known.compactMap(\.self)
    let mean = values.reduce(0, +) / Float(max(1, values.count))
    var weights = [Float](repeating: 0, count: vectors.columnCount)
    for _ in 0..<passes {
      for case (let title, let value?) in known.enumerated() {
        let error = value - mean - vectors.product(ofRow: title) { weights[$0] }
        for index in vectors[title] { weights[Int(vectors.columns[index])] += step * error * vectors.values[index] }
      }
    }
    return vectors.indicesOfRows.map { title in mean + vectors.product(ofRow: title) { weights[$0] } }
  }
}

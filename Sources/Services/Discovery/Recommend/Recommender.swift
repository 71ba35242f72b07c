// What viewings have taught: made on any thread, read on every other, never changed. A newer one takes its place.

/// Recommends titles to whoever has watched some, and says why.
public struct Recommender: Equatable, Sendable {
  /// How it learns.
  public enum Method: Sendable {
    /// The same titles for all, the most watched first.
    case popularity
    /// What the same people watched (`NeighbourSettings`). Trained fast, also where all titles are new.
    case neighbours(NeighbourSettings)
    /// EASE^R: the best of the three (`EASESettings`).
    case ease(EASESettings)
  }

  /// Ids, in the order of their bytes; among equals the first is recommended first.
  let titles: [String]
  /// For each title the weights of all who watched it.
  let popularity: [Float]
  let weights: Weights
  /// Where each id stands in `titles`.
  let numbers: [String: Int]
  /// Numbers of titles, the most watched first.
  let ranking: [Int]

  /// Learns from viewings. The same viewings give the same recommender, whatever order they came in.
  public init(_ viewings: Viewings, by method: Method = .ease(EASESettings())) {
    let matrix = viewings.matrix()
    let weights: Weights =
      switch method {
      case .popularity: .none
      case .neighbours(let settings): .sparse(settings.weights(matrix))
      case .ease(let settings): settings.weights(matrix)
      }
    self.init(titles: matrix.titles, popularity: matrix.popularity, weights: weights)
  }

  init(titles: [String], popularity: [Float], weights: Weights) {
    self.titles = titles
    self.popularity = popularity
    self.weights = weights
    numbers = Dictionary(titles.enumerated().map { ($1, $0) }) { first, _ in first }
    ranking = titles.indices.sorted {
      popularity[$0] == popularity[$1] ? $0 < $1 : popularity[$0] > popularity[$1]
    }
  }
}

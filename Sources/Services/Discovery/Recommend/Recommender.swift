// What viewings have taught: made on any thread, read on every other, never changed. A newer one takes its place.

/// How much having seen one title (row) speaks for another (column).
public struct Recommender: Equatable, Sendable {
  /// How it learns.
  public enum Method: Sendable {
    /// The same titles for all, the most watched first.
    case popularity
    /// What the same people watched (`NeighbourSettings`). A baseline for `marquee recommend evaluate`.
    case neighbours(NeighbourSettings)
    /// EASE^R (`EASESettings`), and what was watched next where the viewings have times.
    case ease(EASESettings)
  }

  /// Ids, in the order of their bytes; among equals the first is recommended first.
  let titles: [String]
  /// For each title the weights of all who watched it.
  let popularity: [Float]
  /// Whenever it was seen. Below 0 it speaks against the other title.
  let weights: SparseRows
  /// If it was seen just before.
  let successors: SparseRows

  /// Learns from viewings. The same viewings give the same recommender, whatever order they came in.
  public init(_ viewings: Viewings, by method: Method = .ease(EASESettings())) {
    let matrix = viewings.matrix()
    let none = SparseRows(emptyRows: matrix.titles.count)
    titles = matrix.titles
    popularity = matrix.popularity
    switch method {
    case .popularity: weights = none
    case .neighbours(let settings): weights = settings.weights(matrix)
    case .ease(let settings): weights = settings.weights(matrix)
    }
    successors = if case .ease = method { Successors.weights(matrix) } else { none }
  }

  init(titles: [String], popularity: [Float], weights: SparseRows, successors: SparseRows) {
    self.titles = titles
    self.popularity = popularity
    self.weights = weights
    self.successors = successors
  }
}

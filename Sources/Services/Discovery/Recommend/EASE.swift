// EASE^R (H. Steck, "Embarrassingly shallow autoencoders for sparse data", WWW 2019): each title is predicted from all
// others by ridge regression, and all these regressions come out of one inverse. It is the best of the simple methods
// here and has one parameter.
//
// The inverse takes the square of the titles in memory and their cube in time. So only the most watched titles, the
// core, are in it. Each of the others is regressed on the core, as if it were the only one besides: then its weights
// need no inverse of their own (`RareTitles.swift`). What two rare titles say of one another is left out.

/// How EASE^R is trained.
public struct EASESettings: Sendable {
  /// Above 0. What is added to the diagonal: the more, the less a few viewings say.
  public var regularization: Double = 200
  /// How many titles, the most watched first, are solved together. Takes four bytes times its square of memory, and
  /// its cube in multiplications.
  public var coreTitles = 8_192
  /// For how many titles each title speaks, or against, at most.
  public var kept = 200

  public init() {}
}

/// The core's titles and the inverse of how often they were watched together.
struct EASECore {
  /// Most watched first.
  let titles: [Int]
  /// What each profile watched of them, by their places in `titles`.
  let watched: SparseRows
  /// (XᵀX + λ)⁻¹, where X is `watched` and λ the regularization.
  let inverse: SymmetricMatrix

  init(_ matrix: ViewingMatrix, _ settings: EASESettings) {
    let popularity = matrix.popularity
    let ranked = popularity.indices.sorted {
      popularity[$0] == popularity[$1] ? $0 < $1 : popularity[$0] > popularity[$1]
    }
    titles = Array(ranked.prefix(max(1, settings.coreTitles)))
    watched = matrix.watched.selecting(titles)
    var together = SymmetricMatrix(count: titles.count, diagonal: settings.regularization)
    for profile in watched.indicesOfRows {
      for one in watched[profile] {
        let weight = Double(watched.values[one])
        for other in watched[profile].lowerBound...one {
          together.add(
            weight * Double(watched.values[other]), row: Int(watched.columns[one]), column: Int(watched.columns[other]))
        }
      }
    }
    together.invert()
    inverse = together
  }
}

extension EASESettings {
  func weights(_ matrix: ViewingMatrix) -> SparseRows {
    guard !matrix.titles.isEmpty else { return SparseRows(emptyRows: 0) }
    let core = EASECore(matrix, self)
    let count = matrix.titles.count
    var strongest = StrongestWeights(rows: count, columnCount: count, kept: kept)
    var rare = RareTitles(matrix, core, regularization: regularization)
    rare.offerWeights(to: &strongest)
    return strongest.finish(scales: rare.scales)
  }
}

extension EASECore {
  /// How much having seen the title at one place of the core speaks for that at another.
  func weight(from seen: Int, to recommended: Int) -> Float {
    seen == recommended ? 0 : Float(-inverse[seen, recommended] / inverse[recommended, recommended])
  }
}

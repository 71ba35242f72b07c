// Rows hold numbers, not titles: they are small to keep, and show a title as it is when they are answered.

import Base
import Titles

/// A row with all the titles that it could show, the best first.
struct Row {
  /// In the order of a page that is not arranged for its profile.
  enum Kind: String, CaseIterable {
    case continueWatching = "continue_watching"
    case top10 = "top_10"
    case forYou = "for_you"
    case becauseYouWatched = "because_you_watched"
    case myList = "my_list"
    case trendingNow = "trending_now"
    case newReleases = "new_releases"
    case fromYourList = "from_your_list"
    case leavingSoon = "leaving_soon"
    case genre, popular
    case comingSoon = "coming_soon"
    /// Editors choose its position.
    case collection

    /// Whether it is to bring something that the profile has not seen.
    var isDiscovery: Bool {
      switch self {
      case .continueWatching, .myList, .top10, .collection: false
      default: true
      }
    }

    /// Whether a profile's own order may hold only titles that the shared row still has.
    var hasFixedTitles: Bool { self != .genre && self != .newReleases }

    /// A small catalogue's page leaves out a shorter row.
    var minTitles: Int {
      switch self {
      case .continueWatching, .myList, .popular: 1
      case .collection, .becauseYouWatched, .leavingSoon, .comingSoon: 2
      default: 3
      }
    }
  }

  /// Those that a row holds for its further pages.
  static let maxTitles = 100

  var kind: Kind
  var id: String
  /// A genre's or a collection's. The others' are in `RowWords`.
  var name: String
  /// For the top 10 of a country without plays.
  var isWorldwide = false
  /// Titles' numbers on the shelf.
  var picks: [Int32]
  /// So many of the first picks were ranked for a profile. The others may repeat them.
  var rankedCount = 0
  /// The title that its heading names.
  var cause: Int?
  /// More members of each pick's JSON, where there are any.
  var details: [[JSON.Member]] = []

  /// - Parameter subject: tells it from others of its kind.
  init(_ kind: Kind, of subject: String? = nil, name: String = "", _ picks: [Int32]) {
    self.kind = kind
    self.name = name
    self.picks = picks
    id = subject.map { "\(kind.rawValue)_\($0)" } ?? kind.rawValue
  }

  /// A genre as it is in its row's ID.
  static func subject(ofGenre genre: String) -> String {
    String(genre.lowercased().map { $0.isLetter || $0.isNumber ? $0 : "_" })
  }

  /// About.
  var byteCount: Int { 256 + 2 * name.utf8.count + 4 * picks.count + 256 * details.count }
}

extension Sequence<Int> {
  /// The first that are admitted, each once.
  func picks(_ limit: Int = Row.maxTitles, where admits: (Int) -> Bool = { _ in true }) -> [Int32] {
    var picks: [Int32] = []
    var taken: Set<Int> = []
    for number in self where admits(number) && taken.insert(number).inserted {
      picks.append(Int32(number))
      if picks.count >= limit { break }
    }
    return picks
  }
}

// The rows' headings, and why a title is in one, in the request's language.

import Branding
import Titles

struct RowWords {
  /// For titles and collections, which may have languages that the service does not offer.
  let language: String?
  let t: Translator
  let shelf: Shelf

  private func name(of number: Int?) -> String {
    number.flatMap { shelf.slots[$0].card?.title.text(in: language).title } ?? ""
  }

  func heading(of row: Row) -> String {
    switch row.kind {
    case .continueWatching: t("Continue Watching")
    case .top10: row.isWorldwide ? t("Top 10 Worldwide") : t("Top 10 in Your Country")
    case .forYou: t("Top Picks for You")
    case .becauseYouWatched: t("Because You Watched: {0}", name(of: row.cause))
    case .myList: t("My List")
    case .trendingNow: t("Trending Now")
    case .newReleases: t("New Releases")
    case .fromYourList: t("More Like Your List")
    case .leavingSoon: t("Leaving Soon")
    case .genre: t.genre(row.name)
    case .popular: t("Popular on {service}")
    case .comingSoon: t("Coming Soon")
    case .collection: row.name
    }
  }

  /// - Parameter cause: the profile's title that speaks for it most.
  func reason(for row: Row, cause: Int?) -> String {
    if cause != nil {
      let name = name(of: cause)
      return row.kind == .fromYourList
        ? t("Because “{0}” is on your list.", name) : t("Because you watched or liked “{0}”.", name)
    }
    return switch row.kind {
    case .continueWatching: t("You haven’t finished it.")
    case .top10: t("It’s among the most watched.")
    case .myList: t("You put it on your list.")
    case .trendingNow: t("It’s being watched more than usual.")
    case .newReleases: t("It’s among our newest titles.")
    case .leavingSoon: t("It leaves within 30 days.")
    case .genre: t("It’s popular in its genre.")
    case .popular: t("It’s popular on {service}.")
    case .comingSoon: t("This title is coming soon.")
    case .collection: t("Our editors chose it.")
    case .forYou, .becauseYouWatched, .fromYourList: t("It’s like what you’ve chosen before.")
    }
  }
}

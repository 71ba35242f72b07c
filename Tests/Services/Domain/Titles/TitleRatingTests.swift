import Testing
import Viewers
import Web

@testable import Titles

@Suite struct TitleRatingTests {
  @Test(arguments: [(" ", false), ("\u{A0}", false), ("12A", true)])
  func aBlankRatingOfACountryLeavesTheGeneralOne(rating: String, suitsTeens: Bool) {
    var title = Title(id: "film", title: "Film")
    title.rating = "R"
    title.ratings = ["GB": rating]
    let teen = Viewer(plan: .basic, countries: ["GB"], maturity: .teen)
    #expect(WatchDecision(Restrictions(title), for: teen, at: 0).isPlayable == suitsTeens)
  }

  @Test(arguments: [(nil, Maturity.adult), (" ", .adult), ("PG-13", .teen), ("G", .kids)] as [(String?, Maturity)])
  func anUnratedEpisodeOrTrailerTakesItsTitlesRating(rating: String?, lowest: Maturity) {
    var title = Title(id: "series", title: "Series")
    title.rating = rating
    var trailer = Title(id: "clip", title: "Clip")
    trailer.state = .draft
    let parts: [WatchDecision.Part] = [.whole, .episode(Restrictions()), .trailer(Restrictions(trailer))]
    for level in [Maturity.kids, .teen, .adult] {
      let viewer = Viewer(plan: .basic, countries: ["GB"], maturity: level)
      for part in parts {
        #expect(WatchDecision(Restrictions(title), part, for: viewer, at: 0).isPlayable == (level >= lowest))
      }
    }
  }
}

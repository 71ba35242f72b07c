import Testing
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
}

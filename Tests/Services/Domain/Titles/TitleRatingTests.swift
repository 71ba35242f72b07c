import Testing
import Web

@testable import Titles

@Suite struct TitleRatingTests {
  @Test(arguments: [(" ", false), ("\u{A0}", false), ("12A", true)])
  func aBlankRatingOfACountryLeavesTheGeneralOne(rating: String, suitsTeens: Bool) {
    var title = Title(id: "film", title: "Film")
    title.rating = "R"
    title.ratings = ["GB": rating]
    #expect(title.suits(Viewer(plan: .basic, countries: ["GB"], maturity: .teen)) == suitsTeens)
  }
}

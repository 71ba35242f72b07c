// Ratings as boards and libraries write them.

import Testing
import Viewers

@Suite struct MaturityTests {
  @Test(arguments: [
    "XXX", "US-R", "CA-R", "IN:A", "TV-MA-LSV", "MX:C", "R", "Rated R", "X", "NC-17", "IT-VM18", "16+", "R18+", "NR",
    "Category 3", "XXX 2", "R 2", "Rated R for 2 scenes", "PG / R", "12 / 18", "成人", "?", "99999999999999999999",
    "no kids", "NR-7", "NR PG", "NC-G", "MA-PG", "AO 3", "AO-ALL", "成人 G", "成人 7", "PG 🔞", "1 8", "7.5", "5/5",
    "PG-13/R", "TV-MA-14", "NC-15", "12 R", "NO-KIDS", "NO:KIDS", "S1", "V2", "QQ-7", "ZZ-G", "N/A", "A1",
    "-1", "IN-A 7",
  ])
  func adultAndUnknownRatingsAreForAdults(rating: String) {
    #expect(Maturity(rating: rating) == .adult)
  }

  @Test(arguments: ["PG-13", "us-pg-13", "TV-14", "TV-14-LSV", "FSK 12", "12A", "MA15+", "NO-15 år", "SE:11", "teen"])
  func teenRatings(rating: String) {
    #expect(Maturity(rating: rating) == .teen)
  }

  @Test(arguments: ["G", "pg", "U", "TV-Y", "TV-Y7-FV", "TV-PG", "FSK 0", "DE:FSK 6", "7+", "AU-G", "Rated PG", "M/6"])
  func childrensRatings(rating: String) {
    #expect(Maturity(rating: rating) == .kids)
  }

  @Test(arguments: [
    (Maturity.kids, ["GB-U", "UK:Uc", "NL:AL", "AL", "CA-C", "FR:Tous publics", "MX-A", "ES-A", "BR-L", "PL:b.o."]),
    (
      .kids, ["TV-PG-DLV", "US-TV-Y7", "SE:Från 7 år", "TR:Genel İzleyici Kitlesi", "ZA-7-9PG", "DE:FSK o.Al.", "IT-T"]
    ),
    (.teen, ["MX-B", "BG-C", "AU-M", "AU-PG", "IN-UA", "IN:U/A 13+", "LT:N-13", "RO:AP-12", "HK-IIB", "FR:-12"]),
    (.adult, ["IN-A", "CA-A", "MX-C", "NZ-M", "IN-S", "HK-III", "TV-MA-L", "GB-R18", "ZA-X18", "NC-17", "PT-P"]),
  ])
  func aBoardsNamesAreUnderstood(level: Maturity, ratings: [String]) {
    for rating in ratings { #expect(Maturity(understanding: rating, country: nil) == level, "\(rating)") }
  }

  @Test func aLetterNeedsItsCountry() {
    #expect(Maturity(understanding: "A", country: nil) == nil && Maturity(rating: "A") == .adult)
    #expect(Maturity(rating: "A", country: "ES") == .kids && Maturity(rating: "IN:A", country: "ES") == .adult)
  }

  @Test(arguments: [nil, "", " "])
  func aMissingRatingIsForAdults(rating: String?) {
    #expect(Maturity(rating: rating) == .adult)
  }
}

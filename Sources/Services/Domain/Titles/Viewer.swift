// What rights and ratings are held against.

import Viewers
import Web

/// Who wants to see a title, as far as that decides whether he may. Many people are the same viewer.
public struct Viewer: Hashable, Sendable {
  /// In place of a country, for a viewer whose address is unreadable.
  public static let anywhere = "*"

  var plan: Plan
  /// All in which he may be, in order; none where nobody knows.
  var countries: [String]
  var maturity: Maturity
  /// Where his plays count: the first country that is known, else `Chart.nowhere`.
  public let region: String

  /// - Parameter countries: ISO 3166: the account's, then the address's.
  public init(plan: Plan, countries: [String?], maturity: Maturity = .adult) {
    let known = countries.compactMap(\.self)
    self.plan = plan
    self.countries = known.count > 1 ? Set(known).sorted() : known
    self.maturity = maturity
    region = known.first(where: Countries.codes.contains) ?? Chart.nowhere
  }
}

// States and provinces, by the part of their ISO 3166-2 code that follows the country.

import Web

public enum Regions {
  /// For the countries where a typo would change the tax most often. Elsewhere only the form is checked.
  private static let known = [
    "CA": "AB BC MB NB NL NS NT NU ON PE QC SK YT",
    "US": "AK AL AR AS AZ CA CO CT DC DE FL GA GU HI IA ID IL IN KS KY LA MA MD ME MI MN MO MP MS MT NC ND NE NH NJ"
      + " NM NV NY OH OK OR PA PR RI SC SD TN TX UM UT VA VI VT WA WI WV WY",
  ]

  public static func isValid(_ code: String, in country: String) -> Bool {
    if let codes = known[country] { return codes.split(separator: " ").contains(code[...]) }
    return Countries.codes.contains(country) && (1...3).contains(code.count)
      && code.allSatisfy { $0.isASCII && ($0.isUppercase || $0.isNumber) }
  }
}

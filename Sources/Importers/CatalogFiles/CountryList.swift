// Recognises a cell that lists countries or regions, by code or by name.

import Base
import CISOCodes
import Web

enum CountryList {
  private static let maxCharacters = 2000
  /// As `Field.key` writes them. "Korea, Republic of" is `korea`.
  private static let names: Set<String> = {
    let countries = (try? JSON(parsing: unsafe String(cString: cisocodes_countries())))?["3166-1"]?.array ?? []
    let names = countries.flatMap { [$0["name"], $0["common_name"]] }.compactMap { $0?.string }
    let keys = names.map { name in name.prefix { $0 != "," && $0 != "(" }.lowercased().filter(\.isLetter) }
    return Set(keys + otherNames.split(whereSeparator: \.isWhitespace).map(String.init))
  }()
  /// What ISO 3166 lacks: everyday names, regions, and the larger markets in other languages.
  private static let otherNames = """
    britain czechrepublic england greatbritain russia turkey unitedstatesofamerica uk usa gbr deu ger fra esp ita nld
    aut che aus jpn bra mex eu eea dach emea apac latam benelux nordics europe europa asia africa northamerica
    deutschland österreich schweiz frankreich spanien italien großbritannien allemagne espagne italie suisse belgique
    royaumeuni étatsunis españa alemania francia méxico reinounido estadosunidos italia germania brasil nederland belgië
    sverige norge danmark suomi polska россия україна 日本 中国 한국
    """

  /// Whether at least half of the items are countries, as in `DE, AT`, `DE AT`, `["Germany"]` and `UK only`.
  static func matches(_ text: String) -> Bool {
    let items = text.prefix(maxCharacters).split { ",;/|+&、".contains($0) || $0.isNewline }
    let countries = items.count { item in
      let words = item.lowercased().split { !$0.isLetter }.filter { !["only", "not", "except"].contains($0) }
      return isCountry(words.joined()) || (!words.isEmpty && words.allSatisfy { isCountry(String($0)) })
    }
    return countries > 0 && countries * 2 >= items.count
  }

  private static func isCountry(_ key: String) -> Bool {
    names.contains(key) || Countries.codes.contains(key.uppercased())
  }
}

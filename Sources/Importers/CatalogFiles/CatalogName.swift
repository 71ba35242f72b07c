// What can be made of a title's name: its year, as in "Alder, The (1995)", and an ID.

import Base
import Codec
import ICU
import Records

public enum CatalogName {
  private static let articles = ["The", "A", "An"]
  private static let foreignArticles: Set<String> = [
    "Il", "Lo", "Gli", "La", "Le", "Les", "L'", "El", "Los", "Las", "Der", "Die", "Das", "Det", "Den", "De", "Het",
    "Un", "Une", "Una", "Ein", "Eine", "Os",
  ]
  private static let maxSlugCharacters = 100

  /// Nil unless the name ends with a year in parentheses. An article that was moved for sorting goes back in front.
  public static func splittingYear(_ text: String) -> (name: String, year: Int64)? {
    let text = text.withoutPadding
    guard text.hasSuffix(")"), text.dropLast(5).hasSuffix("("), let year = Int64(text.suffix(5).dropLast()),
      (1800...2200).contains(year), case let name = text.dropLast(6).withoutPadding, !name.isEmpty
    else { return nil }
    guard let article = articles.first(where: { name.hasSuffix(", \($0)") }) else { return (name, year) }
    return ("\(article) \(name.dropLast(article.count + 2))", year)
  }

  /// "Postman, The (Postino, Il)" is "The Postman (Il Postino)", and "Misérables, Les" is "Les Misérables".
  public static func withArticlesInFront(_ name: String) -> String {
    name.replacing(/(^|\()([^()]+), ([A-Z][a-z']{0,3})(?= \(|\)|$)/) { match in
      let article = String(match.3)
      // As in "Die, Mommie, Die", where it is a word of the name.
      let isArticle = articles.contains(article) || (foreignArticles.contains(article) && !match.2.hasPrefix(article))
      guard isArticle else { return String(match.0) }
      return match.1 + article + (article.hasSuffix("'") ? "" : " ") + match.2
    }
  }

  /// It depends on nothing else, so importing a list again replaces its titles. Where letters are lost, as those of
  /// other scripts are, a hash keeps names apart.
  static func id(name: String, year: Int64?) -> String {
    let plain = Transliterator.latinToASCII(NormalForm.nfc(String(name.prefix(512)))).lowercased()
    let words = plain.split { !$0.isLetter && !$0.isNumber }
    let slug = words.filter { $0.allSatisfy(\.isASCII) }.joined(separator: "-").prefix(maxSlugCharacters)
    var parts = slug.isEmpty ? [] : [String(slug)]
    if slug.isEmpty || slug != words.joined(separator: "-") {
      parts.append(String(XXH3.hash(Array(plain.utf8)), radix: 36))
    }
    if let year { parts.append("\(year)") }
    return parts.joined(separator: "-")
  }
}

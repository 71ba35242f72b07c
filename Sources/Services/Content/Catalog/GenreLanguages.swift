// Caches the genres' names in each of the service's languages, folded for search.

import Branding
import HTTP
import Search

/// Loop-bound.
struct GenreLanguages {
  private let brand: Brand
  private var brandVersion: Int64 = 0
  private var byLanguage: [String: GenreTranslations] = [:]

  init(brand: Brand) { self.brand = brand }

  /// - Parameter language: the profile's. Without one, the request's headers decide.
  mutating func translations(in language: String?, for head: RequestHead) -> GenreTranslations {
    if brandVersion != brand.version {
      brandVersion = brand.version
      byLanguage = [:]
    }
    let translator = language == nil ? brand.translator(for: head) : brand.translator(for: language)
    if let known = byLanguage[translator.language] { return known }
    let made = GenreTranslations(translator.genres)
    byLanguage[translator.language] = made
    return made
  }
}

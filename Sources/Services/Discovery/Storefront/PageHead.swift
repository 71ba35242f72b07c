// What search engines and link previews read of a page.

import Base
import Branding

/// The service, as one request reaches it.
struct PublicSite {
  var origin: String
  var identity: Identity
  var allowsIndexing: Bool
}

struct PageHead {
  static let styles: Markup = #"<link rel="stylesheet" href="{assets}/storefront/storefront.css">"#
  static let noIndex: Markup = #"<meta name="robots" content="noindex">"#
  private static let maxDescriptionScalars = 200

  var site: PublicSite
  var path: String
  /// Open Graph's, such as `video.movie`.
  var type: String
  var name: String
  var description: String
  /// Without one, previews show the service's icon.
  var imagePath: String?
  /// schema.org members besides the name and the URL.
  var data: JSON

  var markup: Markup {
    let url = site.origin + path
    let summary = summary
    let common = JSON.object(["@context": "https://schema.org", "name": .string(name), "url": .string(url)])
    let own: Markup? = (imagePath ?? site.identity.iconPath ?? site.identity.logoPath).map { "\($0)" }
    let image: Markup = own ?? "{assets}/icon-512.png"
    let card: String = imagePath == nil ? "summary" : "summary_large_image"
    return """
      \(Self.styles)\(Self.noIndex.when(!site.allowsIndexing))
      <link rel="canonical" href="\(url)">
      <meta name="description" content="\(summary)">
      <meta property="og:site_name" content="\(site.identity.name)">
      <meta property="og:type" content="\(type)">
      <meta property="og:url" content="\(url)">
      <meta property="og:title" content="\(name)">
      <meta property="og:description" content="\(summary)">
      <meta property="og:image" content="\(site.origin)\(image)">
      <meta name="twitter:card" content="\(card)">
      <script type="application/ld+json">\(script: .object((common.members ?? []) + (data.members ?? [])))</script>
      """
  }

  /// A long description is cut after a word.
  private var summary: String {
    let start = description.unicodeScalars.prefix(Self.maxDescriptionScalars)
    guard start.endIndex < description.endIndex else { return description }
    return String(start[..<(start.suffix(30).lastIndex(of: " ") ?? start.endIndex)]) + "…"
  }
}

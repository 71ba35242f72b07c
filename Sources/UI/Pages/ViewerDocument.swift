// The viewer's document in one language, with the operator's identity in it.

import Base
import Branding
import HTTP

struct ViewerDocument {
  private static let template = TextTemplate(SiteFiles.embedded.shell)
  private static let assets = "/assets/\(SiteFiles.embedded.version)"

  private let name: String
  private let signIn: String
  /// The placeholders that do not depend on the request.
  private let values: [String: String]

  init(_ brand: Brand, _ t: Translator, offers: SiteOffers) {
    name = brand.identity.name.escapedForMarkup
    signIn = t("Sign in").escapedForMarkup
    let needsScripts = t("{service} needs JavaScript. Allow it, and load this page again.").escapedForMarkup
    var links = LegalPage.allCases.filter { brand.legalVersions[$0.rawValue] != nil }.map {
      #"<a href="\#($0.path)">\#($0.title(t).escapedForMarkup)</a>"#
    }
    if offers.sellsPlans { links.append(#"<a href="/cancel">\#(t("Cancel a subscription").escapedForMarkup)</a>"#) }
    let settings = Self.settings(of: brand, offers: offers)
    values = [
      "language": t.htmlAttributes, "title": name, "brand": settings.text.escapedForMarkup,
      "links": Self.links(to: brand.assets), "home": Self.homeLink(brand.identity), "footer": links.joined(),
      "body": #"<noscript><p class="state">\#(needsScripts)</p></noscript>"#,
      "too-old": t(
        "This browser is too old for {service}. Use Chrome 87, Safari 15.4, Firefox 115 or a later version."
      ).escapedForMarkup,
      "not-loaded": t("{service} didn’t load. Trying again…").escapedForMarkup,
    ]
  }

  /// The app alone.
  func text(nodes: String, edges: String) -> String { filled(["nodes": nodes, "edges": edges]) }

  /// A page for visitors, which the app replaces for a member.
  func text(nodes: String, edges: String, showing page: PublicPage, at path: String) -> String {
    let head = TextTemplate(page.head).filled { $0 == "assets" ? Self.assets : nil }
    return filled([
      "nodes": nodes, "edges": edges, "kind": "public", "title": title(page.title), "body": page.body,
      "head": head + #"<script src="\#(Self.assets)/returning.js"></script>"#,
      "actions": #"<a class="button" href="/sign-in?next=\#(path.percentEncoded)">\#(signIn)</a>"#,
    ])
  }

  /// A page that is the same for visitors and members. The app does not start on it.
  func text(title plain: String, article: String) -> String {
    filled(["kind": "article", "title": title(plain), "body": #"<article class="legal">\#(article)</article>"#])
  }

  private func filled(_ own: [String: String]) -> String { Self.template.filled { own[$0] ?? values[$0] ?? "" } }

  private func title(_ plain: String) -> String {
    let title = plain.escapedForMarkup
    return title.isEmpty || title == name ? name : "\(title) · \(name)"
  }

  /// For frame/brand.js.
  private static func settings(of brand: Brand, offers: SiteOffers) -> JSON {
    let identity = brand.identity
    let languages = brand.languages.map { tag -> JSON in
      .present([
        "tag": .string(tag), "texts": brand.assets.texts(of: tag).map { .string($0.path) },
        "isRightToLeft": .bool(brand.translator(for: tag).isRightToLeft),
      ])
    }
    return .present([
      "name": .string(identity.name), "fileName": .string(identity.fileName),
      "tagline": identity.tagline.map(JSON.string), "legal": brand.legalVersions.apiJSON,
      "languages": .array(languages), "sellsPlans": .bool(offers.sellsPlans), "sendsNews": .bool(offers.sendsNews),
    ])
  }

  private static func links(to files: BrandAssets) -> String {
    let icon = (files[.smallIcon] ?? files.drawnIcon)?.path
    // iOS takes no SVG, and draws the name's first letter by itself.
    let touchIcon = icon == nil ? "\(assets)/icon-192.png" : files[.smallIcon]?.path
    let links: KeyValuePairs<String, String?> = [
      "icon": icon ?? "\(assets)/icon.svg", "apple-touch-icon": touchIcon, "stylesheet": files.theme?.path,
    ]
    return links.compactMap { relation, path in path.map { #"<link rel="\#(relation)" href="\#($0)">"# } }.joined()
  }

  private static func homeLink(_ identity: Identity) -> String {
    let name = identity.name.escapedForMarkup
    if let logo = identity.logoPath { return #"<a class="brand own" href="/"><img src="\#(logo)" alt="\#(name)"></a>"# }
    return #"<a class="brand\#(identity.isNamed ? " own" : "")" href="/">\#(name)</a>"#
  }
}

/// The optional services that the pages mention.
public struct SiteOffers {
  let sellsPlans: Bool
  let sendsNews: Bool

  public init(sellsPlans: Bool, sendsNews: Bool) {
    self.sellsPlans = sellsPlans
    self.sendsNews = sendsNews
  }
}

/// Keeps each language's document until the brand changes. Loop-bound.
final class ViewerDocuments {
  private let brand: Brand
  private let offers: SiteOffers
  private var version: Int64 = 0
  private var documents: [String: ViewerDocument] = [:]

  init(_ brand: Brand, offers: SiteOffers) {
    self.brand = brand
    self.offers = offers
  }

  func document(in language: String) -> ViewerDocument {
    if version != brand.version { documents = [:] }
    version = brand.version
    if let known = documents[language] { return known }
    let translator = brand.translator(for: language)
    let document = ViewerDocument(brand, translator, offers: offers)
    documents[translator.language] = document
    return document
  }
}

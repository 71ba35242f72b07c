// The page at / for a visitor: the pitch, the rows and the plans.

import Base
import Branding
import Titles

struct LandingPage {
  private static let wallPosters = 18
  private static let signUp = "/sign-up?next=%2F"

  let site: PublicSite
  let edition: Edition
  /// The billboard's title, or else the first of the rows.
  let featured: TitleView?

  private var t: Translator { edition.t }
  private var headline: String { site.identity.tagline.map(t.own) ?? t("Tonight’s showing: whatever you like.") }
  private var introduction: String { t("Films and series on any screen. Pause on one and continue on another.") }

  var page: PublicPage {
    let head = PageHead(
      site: site, path: "/", type: "website", name: site.identity.name,
      description: site.identity.tagline.map(t.own) ?? introduction, imagePath: featured?.previewImage,
      data: .object(["@type": "WebSite", "inLanguage": .string(t.language)]))
    let rows = edition.rows.map(\.markup)
    let body: Markup = """
      <div class="storefront">\(hero)<div class="rows">\(Array(rows.prefix(2)))\
      \(edition.prices.section(signUp: Self.signUp))\(Array(rows.dropFirst(2)))</div></div>
      """
    return PublicPage(title: headline, head: head.markup.text, body: body.text, language: t.language)
  }

  private var hero: Markup {
    let pitch: Markup = """
      <h1 class="headline"><bdi>\(headline)</bdi></h1><p class="lead">\(introduction)</p><div class="actions">\
      <a class="button primary" rel="nofollow" href="\(Self.signUp)">\(t("Start watching"))</a>\
      \(edition.prices.teaser)</div>
      """
    guard let featured, let label = edition.billboard?.label else {
      return """
        <section class="billboard"><div class="backdrop"><div class="wall">\(wall)</div></div>\
        <div class="words">\(pitch)</div></section>
        """
    }
    return featured.billboard(
      """
      \(pitch)<a class="featured" href="\(featured.path)"><span class="eyebrow"><bdi>\(label)</bdi></span> \
      <span class="name"><bdi>\(featured.name)</bdi></span></a>
      """)
  }

  /// The rows' posters, so that it needs no downloads of its own.
  private var wall: [Markup] {
    guard !edition.cards.isEmpty else { return [] }
    return (0..<Self.wallPosters).map { index in
      let poster = edition.cards[index % edition.cards.count].view.image(.poster, width: 320)
      return #"<span class="art"><img alt="" loading="lazy" src="\#(poster)"></span>"#
    }
  }
}

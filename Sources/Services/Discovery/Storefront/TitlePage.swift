// The page at /title/ID for a visitor. Each link to sign up leads back to it.

import Base
import Branding
import HTTP
import Titles
import Web

struct TitlePage {
  private static let maxEpisodes = 100
  private static let maxPeople = 24
  private static let maxOthers = 12
  private static let trailerScript: Markup = #"<script type="module" src="{assets}/storefront/visit.js"></script>"#

  let site: PublicSite
  let edition: Edition
  /// With only the episodes that the visitor may see.
  let view: TitleView
  /// The plans that include the title.
  let prices: PriceList
  let isAvailable: Bool
  let hasTrailer: Bool

  private var t: Translator { edition.t }
  private var title: Title { view.title }
  private var signUp: String { "/sign-up?next=" + view.path.percentEncoded }

  /// The same for a hidden title as for an unknown ID. Its status is 200, because it also opens the app for members.
  static func hidden(_ id: String, _ t: Translator) -> PublicPage {
    let heading = t("This title isn’t shown here")
    let body: Markup = """
      <div class="state"><h1>\(heading)</h1>\
      <p>\(t("It may be for members only, or not available in your country."))</p><div class="actions">\
      <a class="button primary" href="/sign-in?next=\(TitleView.path(of: id).percentEncoded)">\(t("Sign in"))</a>\
      <a class="button" href="/">\(t("See what’s showing"))</a></div></div>
      """
    return PublicPage(title: heading, head: PageHead.noIndex.text, body: body.text, language: t.language)
  }

  var page: PublicPage {
    let tags = PageHead(
      site: site, path: view.path, type: title.isSeries ? "video.tv_show" : "video.movie", name: view.name,
      description: view.synopsis ?? t("Watch {0} on {service}.", view.name), imagePath: view.previewImage, data: data)
    let head: Markup = "\(tags.markup)\(Self.trailerScript.when(hasTrailer))"
    let body: Markup = """
      <div class="storefront">\(view.billboard(words))<div class="rows">\(about)\(episodes)\
      \(prices.section(signUp: signUp))\(others)</div></div>
      """
    return PublicPage(title: view.name, head: head.text, body: body.text, language: t.language)
  }

  private var words: Markup {
    let soon: Markup = #"<p class="eyebrow">\#(t("Coming soon"))</p>"#
    let synopsis: Markup? = view.synopsis.map { #"<p class="synopsis" dir="auto">\#($0)</p>"# }
    // The script shows it.
    let trailer: Markup = #"<button class="button" data-trailer="\#(title.id)" hidden>\#(t("Trailer"))</button>"#
    let action = isAvailable ? t("Start watching") : t("Create an account")
    let size = view.name.count > 28 ? "long" : ""
    return """
      \(soon.when(!isAvailable))<h1 class="\(size)"><bdi>\(view.name)</bdi></h1>\
      \(view.facts(in: edition.visitor.country))\(synopsis)<div class="actions">\
      <a class="button primary" rel="nofollow" href="\(signUp)">\(action)</a>\(trailer.when(hasTrailer))\
      \(prices.teaser)</div>
      """
  }

  private var about: Markup? {
    func credits(_ label: String, _ names: [String]) -> Markup? {
      let list = names.prefix(Self.maxPeople).joined(separator: ", ")
      return names.isEmpty ? nil : #"<div><dt>\#(label)</dt><dd dir="auto">\#(list)</dd></div>"#
    }
    // The billboard shows only its first lines.
    let story: Markup? = view.synopsis.flatMap {
      $0.utf8.count > 200 ? #"<p class="story" dir="auto">\#($0)</p>"# : nil
    }
    let people = [credits(t("Directed by"), title.directors), credits(t("Cast"), title.cast)].compactMap(\.self)
    guard story != nil || !people.isEmpty else { return nil }
    return
      #"<section class="part"><h2>\#(t("About"))</h2><div class="about">\#(story)<dl>\#(people)</dl></div></section>"#
  }

  private var episodes: Markup? {
    guard !title.episodes.isEmpty else { return nil }
    let items: [Markup] = title.episodes.prefix(Self.maxEpisodes).map {
      #"<li><span class="facts">\#($0.label)</span> <bdi>\#($0.title)</bdi></li>"#
    }
    return #"<section class="part"><h2>\#(t("Episodes"))</h2><ol class="contents">\#(items)</ol></section>"#
  }

  private var others: Markup? {
    let cards = edition.cards.prefix(Self.maxOthers).filter { $0.view.title.id != title.id }
    return cards.count > 1 ? Edition.Row(heading: t("More on {service}"), cards: cards).markup : nil
  }

  private var data: JSON {
    func people(_ names: [String]) -> JSON? {
      let people = names.prefix(Self.maxPeople).map { JSON.object(["@type": "Person", "name": .string($0)]) }
      return people.isEmpty ? nil : .array(people)
    }
    let duration = title.isSeries ? nil : title.durationMilliseconds
    let episodeCount = title.isSeries ? Int64(title.episodes.count) : nil
    return JSON.present([
      "@type": .string(title.isSeries ? "TVSeries" : "Movie"), "description": view.synopsis.map(JSON.string),
      "image": .string(site.origin + view.image(.poster, width: 640)),
      "dateCreated": title.year.map { JSON.string("\($0)") }, "genre": title.genres.apiJSON,
      "contentRating": view.rating(in: edition.visitor.country).map(JSON.string),
      "duration": duration.map { JSON.string("PT\($0 / 1000)S") }, "numberOfEpisodes": episodeCount.map(JSON.integer),
      "director": people(title.directors), "actor": people(title.cast),
    ])
  }
}

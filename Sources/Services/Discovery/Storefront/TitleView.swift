// A title in one language: its card and its billboard. The class names are those of the web app.

import Base
import Branding
import HTTP
import Titles

struct TitleView {
  let title: Title
  let t: Translator
  let name: String
  let synopsis: String?
  private let images: TitleImages
  var hasBackdrop = false
  /// Not a generated one. It is looked up only for a title without a backdrop.
  var hasPoster = false

  init(_ title: Title, _ t: Translator, on shelf: Shelf) {
    images = shelf.images(of: title.id, in: t.language)
    self.title = title
    self.t = t
    let text = title.text(in: t.language)
    name = text.title
    synopsis = text.synopsis
  }

  static func path(of id: String) -> String { "/title/" + id.percentEncoded }
  var path: String { Self.path(of: title.id) }

  func image(_ kind: ArtworkKind, width: Int) -> String { "\(images.url(of: kind))?width=\(width)" }

  /// For link previews, which do not show the SVG of a generated poster.
  var previewImage: String? { hasBackdrop || hasPoster ? largestImage : nil }

  private var largestImage: String { hasBackdrop ? image(.backdrop, width: 1280) : image(.poster, width: 640) }

  var card: Markup {
    """
    <li class="card"><a href="\(path)"><span class="art"><img alt="" loading="lazy" \
    src="\(image(.poster, width: 320))"></span><span class="name"><bdi>\(name)</bdi></span></a></li>
    """
  }

  /// The blurred poster replaces a missing backdrop.
  func billboard(_ words: Markup) -> Markup {
    let kind = hasBackdrop ? "backdrop" : "poster"
    return """
      <section class="billboard"><div class="backdrop"><img alt="" data-kind="\(kind)" src="\(largestImage)"></div>\
      <div class="cover art"><img alt="" src="\(image(.poster, width: 640))"></div>\
      <div class="words">\(words)</div></section>
      """
  }

  func rating(in country: String?) -> String? { country.flatMap { title.ratings[$0] } ?? title.rating }

  func facts(in country: String?) -> Markup {
    let genres = title.genres.prefix(3).map(t.genre).joined(separator: " · ")
    let facts = [title.year.map { "\($0)" }, extent, genres.isEmpty ? nil : genres].compactMap(\.self)
    let items: [Markup] = facts.map { "<span><bdi>\($0)</bdi></span>" }
    let rating: Markup? = rating(in: country).map { #"<span class="rating">\#($0)</span>"# }
    return #"<p class="facts">\#(items)\#(rating)</p>"#
  }

  private var extent: String? {
    let seasons = Set(title.episodes.map(\.season)).subtracting([0]).count
    if seasons > 1 { return t("{0} seasons", "\(seasons)") }
    if title.episodes.count > 1 { return t("{0} episodes", "\(title.episodes.count)") }
    guard let milliseconds = title.durationMilliseconds else { return nil }
    let minutes = max(1, (milliseconds / 30_000 + 1) / 2)
    return minutes < 60 ? t("{0} min", "\(minutes)") : t("{0} h {1} min", "\(minutes / 60)", "\(minutes % 60)")
  }
}

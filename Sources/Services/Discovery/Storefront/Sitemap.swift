// The sitemap (sitemaps.org) and robots.txt (RFC 9309).

import Titles

struct Sitemap {
  /// Far fewer than the protocol allows, because a file is written on the event loop.
  static let titlesPerFile = 1000
  private static let declaration: Markup = #"<?xml version="1.0" encoding="UTF-8"?>"#
  private static let namespace = "http://www.sitemaps.org/schemas/sitemap/0.9"

  let origin: String
  /// Numbers on the shelf.
  let titles: [Int]

  var fileCount: Int { max(1, (titles.count + Self.titlesPerFile - 1) / Self.titlesPerFile) }

  /// Pages stay allowed when indexing is off, because a crawler must read them to find their `noindex`.
  static func robots(of site: PublicSite) -> String {
    let closed = ["/api/", "/browser/", "/desk", "/media/", "/sign-in", "/sign-up", "/watch/"]
    var lines = ["User-agent: *", "Allow: /api/v1/titles/*/artwork/"] + closed.map { "Disallow: " + $0 }
    if site.allowsIndexing { lines.append("Sitemap: \(site.origin)/sitemap.xml") }
    return lines.joined(separator: "\n") + "\n"
  }

  var index: Markup {
    let entries: [Markup] = (1...fileCount).map {
      "<sitemap><loc>\(origin)/sitemap.xml?page=\(String($0))</loc></sitemap>\n"
    }
    return "\(Self.declaration)\n<sitemapindex xmlns=\"\(Self.namespace)\">\n\(entries)</sitemapindex>\n"
  }

  /// Each file has the landing page, since an empty one would be invalid.
  func file(_ page: Int, _ shelf: Shelf, admits: (Int) -> Bool) -> Markup {
    let shown = titles.dropFirst((page - 1) * Self.titlesPerFile).prefix(Self.titlesPerFile).filter(admits)
    let paths = ["/"] + shown.map { TitleView.path(of: shelf.slots[$0].id) }
    let entries: [Markup] = paths.map { "<url><loc>\(origin)\($0)</loc></url>\n" }
    return "\(Self.declaration)\n<urlset xmlns=\"\(Self.namespace)\">\n\(entries)</urlset>\n"
  }
}

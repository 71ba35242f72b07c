// Renders the public pages, and caches them by country and language.

import Base
import Branding
import Titles
import Viewers
import Web
import World

/// What the storefront asks of other services.
public struct StorefrontSources {
  let titles: any TitleSource
  let showcase: any ShowcaseSource
  let seller: (any PlanSeller)?
  let trailers: Trailers
  let hasBackdrop: (_ videoIDs: [String]) async -> Bool?
  let hasPoster: (_ videoIDs: [String]) async -> Bool?

  /// - Parameter hasBackdrop: whether any of the titles has one; nil if that is unknown.
  public init(
    titles: any TitleSource, showcase: any ShowcaseSource, seller: (any PlanSeller)?, trailers: Trailers,
    hasBackdrop: @escaping (_ videoIDs: [String]) async -> Bool?,
    hasPoster: @escaping (_ videoIDs: [String]) async -> Bool? = { _ in nil }
  ) {
    self.titles = titles
    self.showcase = showcase
    self.seller = seller
    self.trailers = trailers
    self.hasBackdrop = hasBackdrop
    self.hasPoster = hasPoster
  }
}

/// Loop-bound.
final class PublicPages {
  private struct Key: Hashable {
    var edition: Edition.Key
    var origin: String
    /// Nil for the landing page.
    var titleID: String?
  }

  private struct Entry {
    var page: PublicPage
    var sources: Edition.Sources
  }

  private static let maxCacheBytes: Int64 = 32 << 20

  private(set) var hits = 0
  private(set) var misses = 0
  private var editions = BoundedCache<Edition.Key, Edition>(capacity: 256)
  private var pages = S3FIFO<Key, Entry>()
  /// Kept for a second, because finding it walks the whole price book.
  private var firstOnSale: (country: String?, second: Int64)?
  private let sources: StorefrontSources
  private let settings: SettingsDocument<StorefrontSettings>
  private let shelf: Shelf
  private let brand: Brand
  private let clock: any Clock

  init(
    _ sources: StorefrontSources, settings: SettingsDocument<StorefrontSettings>, shelf: Shelf, brand: Brand,
    clock: any Clock
  ) {
    self.sources = sources
    self.settings = settings
    self.shelf = shelf
    self.brand = brand
    self.clock = clock
  }

  /// - Parameter titleID: nil for the landing page.
  func page(of titleID: String?, for visitor: Visitor, _ t: Translator, on site: PublicSite) async -> PublicPage {
    let key = Key(
      edition: Edition.Key(country: visitor.country, language: t.language), origin: site.origin, titleID: titleID)
    let edition = await edition(key.edition, t)
    // Before the cache, so that unknown IDs take no room in it.
    let number = titleID.flatMap(shelf.number)
    if let titleID, number.map(visitor.filter(shelf)) != true { return TitlePage.hidden(titleID, t) }
    if let entry = pages.get(key), entry.sources == edition.sources {
      hits += 1
      return entry.page
    }
    misses += 1
    let page = if let number { await titlePage(number, edition, site) } else { await landingPage(edition, site) }
    let bytes = 1024 + page.head.utf8.count + page.body.utf8.count
    pages.set(key, Entry(page: page, sources: edition.sources), bytes: Int64(bytes))
    pages.evict(downTo: Self.maxCacheBytes)
    return page
  }

  private func edition(_ key: Edition.Key, _ t: Translator) async -> Edition {
    var current = Edition.Sources(versions: [], minute: clock.wallSeconds / 60)
    // Without prices, the titles are still worth showing.
    try? await addPrices(in: key.country, to: &current)
    let epochs = [shelf.titlesEpoch, shelf.termsEpoch, sources.showcase.showcaseEpoch]
    current.versions = epochs.map { Int64($0) } + [brand.version, settings.version]
    if let known = editions.get(key), known.sources == current { return known }
    let visitor = Visitor(country: key.country)
    let showcase = sources.showcase.showcase(in: key.country, language: key.language, admits: visitor.filter(shelf))
    let made = Edition(current, showcase, shelf, for: visitor, t)
    editions.set(key, made)
    return made
  }

  private func addPrices(in country: String?, to edition: inout Edition.Sources) async throws {
    guard let seller = sources.seller else { return }
    if firstOnSale?.second != clock.wallSeconds {
      firstOnSale = (try await seller.countriesOnSale().first, clock.wallSeconds)
    }
    guard let first = firstOnSale?.country else { return }
    let country = country ?? settings.value.defaultCountry ?? first
    edition.offers = try await seller.offers(in: country)
    edition.priceCountry = country
  }

  private func landingPage(_ edition: Edition, _ site: PublicSite) async -> PublicPage {
    let chosen = edition.billboard.flatMap { shelf.slots[$0.title].card?.title }
    var featured: TitleView?
    if let title = chosen ?? edition.cards.first?.view.title { featured = await view(of: title, edition) }
    return LandingPage(site: site, edition: edition, featured: featured).page
  }

  /// If the store fails, the page has what the shelf knows: everything but the synopsis and the trailer.
  private func titlePage(_ number: Int, _ edition: Edition, _ site: PublicSite) async -> PublicPage {
    let id = shelf.slots[number].id
    guard var title = shelf.slots[number].card?.title else { return TitlePage.hidden(id, edition.t) }
    let viewers = edition.visitor.viewers
    let tiers = Plan.allCases.filter { shelf.filter(for: edition.visitor.viewer(on: $0))(number) }
    if let stored = try? await sources.titles.title(holding: id), stored.id == id {
      title.synopsis = stored.synopsis
      title.translations = stored.translations
    }
    let view = await view(of: title, edition)
    let trailer = try? await sources.trailers.encode(for: title, viewers)
    return TitlePage(
      site: site, edition: edition, view: view, prices: edition.prices.limited(to: tiers),
      isAvailable: shelf.isAvailable(number), hasTrailer: trailer != nil
    ).page
  }

  private func view(of whole: Title, _ edition: Edition) async -> TitleView {
    var title = whole
    let viewers = edition.visitor.viewers
    title.episodes.removeAll { episode in !viewers.contains { shelf.decision(on: episode.id, for: $0).isPlayable } }
    var view = TitleView(title, edition.t)
    let ids = shelf.picturedIDs(of: whole.id)
    view.hasBackdrop = await sources.hasBackdrop(ids) ?? false
    if !view.hasBackdrop { view.hasPoster = await sources.hasPoster(ids) ?? false }
    return view
  }
}

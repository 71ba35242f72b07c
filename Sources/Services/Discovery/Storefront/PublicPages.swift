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
    /// The title that the page describes, and its trailer.
    var subjectIDs: [String]
    var imageVersion: String?
    /// The shelf's `epoch` before the page was made.
    var epoch: Int
  }

  /// For the pages, and as much for the editions.
  private static let maxCacheBytes: Int64 = 32 << 20
  /// After more changes of the shelf, a page's title is taken to be among them.
  private static let maxFollowedChanges = 4096

  private(set) var hits = 0
  private(set) var misses = 0
  private var editions = S3FIFO<Edition.Key, Edition>()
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
  func page(of titleID: String?, for visitor: Visitor, _ t: Translator, on site: PublicSite) async throws -> PublicPage
  {
    let key = Key(
      edition: Edition.Key(country: visitor.country, language: t.language), origin: site.origin, titleID: titleID)
    let edition = try await edition(key.edition, t)
    // Before the cache, so that unknown IDs take no room in it.
    let number = titleID.flatMap(shelf.number)
    if let titleID, number.map(shelf.filter(forAnyOf: visitor.viewers)) != true { return TitlePage.hidden(titleID, t) }
    if let entry = pages.get(key), entry.sources == edition.sources, !hasChanged(entry) {
      hits += 1
      return entry.page
    }
    misses += 1
    let epoch = shelf.epoch
    let subject = (number ?? edition.featuredTitle).flatMap { shelf.slots[$0].card?.title }
    let imageVersion = subject.flatMap { shelf.images(of: $0.id).version }
    let page =
      if let number { await titlePage(number, edition, site) } else { await landingPage(subject, edition, site) }
    let subjectIDs = [subject?.id, subject?.trailerID].compactMap(\.self)
    let bytes = 1024 + page.head.utf8.count + page.body.utf8.count
    pages.set(
      key,
      Entry(page: page, sources: edition.sources, subjectIDs: subjectIDs, imageVersion: imageVersion, epoch: epoch),
      bytes: Int64(bytes))
    pages.evict(downTo: Self.maxCacheBytes)
    return page
  }

  private func hasChanged(_ entry: Entry) -> Bool {
    guard entry.imageVersion == entry.subjectIDs.first.flatMap({ shelf.images(of: $0).version }),
      let changed = shelf.changes(since: entry.epoch, limit: Self.maxFollowedChanges)
    else { return true }
    return entry.subjectIDs.compactMap(shelf.number).contains(where: changed.contains)
  }

  private func edition(_ key: Edition.Key, _ t: Translator) async throws -> Edition {
    // Without prices, the titles are still worth showing.
    let prices = try? await prices(in: key.country)
    let visitor = Visitor(country: key.country)
    let epochs = [shelf.epoch, sources.showcase.showcaseEpoch, Int(truncatingIfNeeded: shelf.imageStamps.digest)]
    let content =
      if let known = editions.peek(key), known.epochs == epochs {
        known.sources.content
      } else {
        Edition.Content(try await sources.showcase.showcase(for: visitor.viewers, language: key.language), shelf)
      }
    let current = Edition.Sources(
      content: content, versions: [brand.version, settings.version], priceCountry: prices?.country,
      offers: prices?.offers, minute: clock.wallSeconds / 60)
    if let known = editions.get(key), known.sources == current {
      known.epochs = epochs
      return known
    }
    let made = Edition(current, shelf, for: visitor, t)
    made.epochs = epochs
    editions.set(key, made, bytes: Int64(made.byteCount))
    editions.evict(downTo: Self.maxCacheBytes)
    return made
  }

  private func prices(in country: String?) async throws -> (country: String, offers: PlanOffers?)? {
    guard let seller = sources.seller else { return nil }
    if firstOnSale?.second != clock.wallSeconds {
      firstOnSale = (try await seller.countriesOnSale().first, clock.wallSeconds)
    }
    guard let first = firstOnSale?.country else { return nil }
    let country = country ?? settings.value.defaultCountry ?? first
    return (country, try await seller.offers(in: country))
  }

  private func landingPage(_ title: Title?, _ edition: Edition, _ site: PublicSite) async -> PublicPage {
    var featured: TitleView?
    if let title { featured = await view(of: title, edition) }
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
    title.episodes = title.episodes.map { shelf.translated($0, into: edition.t.language) }
    var view = TitleView(title, edition.t, on: shelf)
    let ids = shelf.picturedIDs(of: whole.id)
    view.hasBackdrop = await sources.hasBackdrop(ids) ?? false
    if !view.hasBackdrop { view.hasPoster = await sources.hasPoster(ids) ?? false }
    return view
  }
}

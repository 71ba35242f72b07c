// Which images a viewer of another language gets.

import Base
import TestStore
import TestWeb
import TestWorld
import Testing
import Titles

@testable import Artwork

@Suite struct LanguageArtworkTests {
  private let bed = ArtworkBed()

  init() throws {
    var title = Title(id: "a", title: "Alpha")
    title.translations = ["de": .init(title: "Anfang", synopsis: nil), "fr": .init(title: "Alpha", synopsis: "Oui.")]
    bed.shelf.set(title, as: "a")
    for kind in [ArtworkKind.logo, .backdrop] { try bed.put(kind, of: "a", from: .editor) }
    try bed.follow("a")
  }

  private func image(_ kind: ArtworkKind, in language: String?) throws -> SiteAnswer {
    try bed.site.get(bed.shelf.images(of: "a", in: language).url(of: kind))
  }

  @Test func aTranslatedNameReplacesTheLogoAndIsOnAGeneratedPoster() throws {
    #expect(try image(.logo, in: "de-AT").status == 404 && image(.logo, in: "fr").text == "editor logo-640.jpeg")
    #expect(try image(.backdrop, in: "de").text == "editor backdrop-640.jpeg")
    #expect(try image(.poster, in: "de").text.contains("Anfang") && !image(.poster, in: nil).text.contains("Anfang"))
  }

  @Test func anUploadForALanguageHasItsOwnURLAndGoesWithTheTitle() throws {
    let before = bed.shelf.images(of: "a").version
    try bed.put(.logo, of: "a", from: .editor, in: "pt-BR")
    try bed.follow("a")
    #expect(
      try image(.logo, in: "pt").text == "editor pt-BR/logo-640.jpeg" && bed.shelf.images(of: "a").version != before)
    #expect(try bed.site.get("/api/v1/titles/a/artwork/logo?language=pt-PT").text == "editor pt-BR/logo-640.jpeg")
    #expect(try image(.logo, in: "es").text == "editor logo-640.jpeg")
    try bed.loop.run { try await bed.service.removeImages(of: "a") }
    #expect(bed.store.rows("SELECT variant FROM marquee.artwork").isEmpty)
  }
}

// Which picture is answered, over the query engine and the operators' schema. What ffmpeg makes of an image is tried in
// Cluster/Processes/test_library.py.

import HTTP
import Media
import TestWeb
import TestWorld
import Testing
import Titles
import Web
import World

@testable import Artwork

@Suite struct ArtworkTests {
  private let bed = ArtworkBed()
  private var site: Site { bed.site }
  private var service: ArtworkService { bed.service }

  private func putPoster(of id: String, from origin: ArtworkOrigin) throws {
    try bed.put(.poster, of: id, from: origin)
    try bed.follow(id)
  }

  private func edit(_ method: HTTPMethod, _ path: String) throws -> SiteAnswer { try bed.edit(method, path) }

  @Test func theBestThereIsIsAnswered() throws {
    #expect(try site.get("/api/v1/titles/a/poster").text.contains(">Alpha<"))
    #expect(try site.get("/api/v1/titles/a/artwork/logo").problem == "no-artwork")
    try putPoster(of: "a", from: .editor)
    try putPoster(of: "a", from: .frame)
    #expect(try site.get("/api/v1/titles/a/poster").text == "editor poster-640.jpeg")
    #expect(try edit(.delete, "a/artwork/poster").status == 204)
    #expect(try site.get("/api/v1/titles/a/poster").text == "frame poster-640.jpeg")
  }

  @Test(arguments: [
    (1, "*/*", "160.jpeg"), (160, "image/avif, Image/WebP;q=0.8", "160.webp"), (161, "image/webp; q=0.0", "320.jpeg"),
    (5000, "image/webp", "960.webp"),
  ])
  func widthAndAcceptChooseTheVariant(width: Int, accept: String, variant: String) throws {
    try putPoster(of: "a", from: .editor)
    let answer = try site.get("/api/v1/titles/a/poster?width=\(width)", "Accept: \(accept)")
    #expect(answer.text == "editor poster-\(variant)" && answer.header("Vary") == "Accept")
  }

  @Test func aTagHoldsUntilThePictureChanges() throws {
    let tag = try #require(try site.get("/api/v1/titles/a/poster").header("ETag"))
    #expect(try site.get("/api/v1/titles/a/poster", "If-None-Match: \(tag)").status == 304)
    try putPoster(of: "a", from: .frame)
    #expect(try site.get("/api/v1/titles/a/poster", "If-None-Match: \(tag)").status == 200)
  }

  @Test func onlyEditorsSeeADraft() throws {
    try putPoster(of: "draft", from: .editor)
    for path in ["poster", "artwork/poster"] {
      #expect(try site.get("/api/v1/titles/draft/\(path)", "If-None-Match: *").status == 404)
    }
    #expect(try edit(.get, "draft/artwork/poster").header("Cache-Control") == "private, no-cache")
  }

  @Test func wrongUploadsStartNoTool() throws {
    #expect(try edit(.put, "a/artwork/poster").problem == "not-an-image")
    #expect(try edit(.put, "a/artwork/mural").problem == "artwork-kind")
    #expect(try edit(.put, "b/artwork/poster").problem == "no-title")
  }

  @Test func onlyAFewUploadsAreHeldAtOnce() throws {
    var waiting: [(()) -> Void] = []
    for _ in 0..<4 {
      _ = site.loop.world.start {
        try await service.converter.admit(or: NeverEnded()) { await suspend { waiting.append($0) } }
      }
    }
    #expect(try edit(.put, "a/artwork/poster").problem == "busy")
    for resume in waiting { resume(()) }
    site.loop.drain()
    #expect(try edit(.put, "a/artwork/poster").problem == "not-an-image")
  }
}

// Artwork over HTTP. Viewers' addresses need no token, since an <img> sends none.

import HTTP
import Media
import Sessions
import Titles
import Web

extension ArtworkService: Service {
  private static let editorsPath = "/api/v1/catalog/{video_id}/artwork/{kind}"
  /// An address stays while its picture changes, so caches ask again soon.
  private static let publicCaching = "public, max-age=300"
  private static let query = [
    RouteField(
      "width", .integer, isRequired: false,
      "Width in pixels (default: \(Variant.defaultWidth)), rounded up to a stored size. Images are never upscaled.")
  ]
  private static let image = RouteBody.file(["image/jpeg", "image/webp", "image/svg+xml"])
  private static let answers = [
    (200, "The image: WebP if Accept lists it, otherwise JPEG. A generated poster is SVG."), (304, "Not modified."),
    (404, "No such title or artwork."), (412, "If-Match does not match the image."),
  ]

  public static let putArtwork = Operation<NoContent, NoContent>(
    .put, editorsPath, access: .content, name: "putArtwork",
    summary: "Uploads a JPEG, PNG or WebP image as one of: \(ArtworkKind.names).",
    answers: [
      (204, "The image is stored in all sizes."), (404, "No such title or kind."),
      (412, "If-None-Match is *, and an image has already been uploaded."), (413, "The file is larger than 20 MiB."),
      (415, "Not an image."), (422, "The image is damaged or has too many pixels."),
      (503, "Too many uploads at once, or too few nodes are up."),
    ], maxBodyBytes: UInt64(StillImage.maxUploadBytes), body: .binary)

  public var routes: [Route] { viewerRoutes + editorRoutes }

  private var viewerRoutes: [Route] {
    [
      Route(
        .get, "/api/v1/titles/{video_id}/poster", access: .open, priority: .browsing, operation: "poster",
        summary: "Returns a live title's poster: the uploaded image, else a video frame, else a generated poster.",
        query: Self.query,
        answers: Self.answers, result: Self.image
      ) { request in try await self.show(.poster, request) }.forViewers(),
      Route(
        .get, "/api/v1/titles/{video_id}/artwork/{kind}", access: .open, priority: .browsing, operation: "artwork",
        summary: "Returns a live title's artwork of one kind: \(ArtworkKind.names).", query: Self.query,
        answers: Self.answers, result: Self.image
      ) { request in try await self.show(request.kind, request) }.forViewers(),
    ]
  }

  private var editorRoutes: [Route] {
    [
      Route(
        .get, Self.editorsPath, access: .content, operation: "previewArtwork",
        summary: "Returns a title's uploaded image or video frame, even if the title is not live.", query: Self.query,
        answers: Self.answers,
        result: Self.image
      ) { request in
        guard let response = try await self.stored(request.kind, request, caching: "private, no-cache") else {
          throw ArtworkFailure.noArtwork
        }
        return response
      },
      Self.putArtwork.perform { request, _ in try await self.upload(request) },
      Route(
        .delete, Self.editorsPath, access: .content, operation: "removeArtwork",
        summary: "Removes an uploaded image. A video frame or a generated poster replaces it, if there is one.",
        answers: [(204, "The image was removed."), (404, "No such kind of artwork.")]
      ) { request in
        let removal = ArtworkEdit(videoID: request.videoID, kind: try request.kind)
        try await self.journal.perform { removal }
        return WebResponse(204)
      },
    ]
  }

  private func upload(_ request: WebRequest) async throws {
    let (id, kind) = (request.videoID, try request.kind)
    try await converter.admit(or: Problem.busy("Other images are being resized.")) {
      let image = try await request.body.collect(maxBytes: StillImage.maxUploadBytes)
      guard try await store.hasTitle(id) || shelf.series(of: id) != nil else { throw ArtworkFailure.noTitle }
      // Also before the resizing, which a library import would otherwise pay for each image on each run.
      try await checkPrecondition(of: request, in: store)
      let edit = ArtworkEdit(videoID: id, kind: kind, images: try await resized(image, kind, from: .editor))
      try await journal.perform {
        try await checkPrecondition(of: request, in: ArtworkStore(session: store.session.atQuorum))
        return edit
      }
    }
  }

  private func checkPrecondition(of request: WebRequest, in store: ArtworkStore) async throws {
    // Variants have tags, the upload has none: only * matches it.
    let tag = try await store.hasUpload(request.kind, of: request.videoID) ? "" : nil
    guard Precondition(request.head, tag: tag) == .holds else { throw Problem.preconditionFailed }
  }

  private func show(_ kind: ArtworkKind, _ request: WebRequest) async throws -> WebResponse {
    // First, since it refuses a title that is not live.
    let drawn = try await drawnPoster(request.videoID)
    if let response = try await stored(kind, request, caching: Self.publicCaching) { return response }
    guard kind == .poster, case .bytes(let svg)? = drawn.parts.first else { throw ArtworkFailure.noArtwork }
    let image = StoredImage(tag: StoredImage.tag(of: svg), bytes: svg)
    return try request.answer(image, contentType: "image/svg+xml", caching: Self.publicCaching)
  }

  private func stored(_ kind: ArtworkKind, _ request: WebRequest, caching: String) async throws -> WebResponse? {
    let width = try request.query.optional("width")?.integer(in: 1...16_384) ?? Int64(Variant.defaultWidth)
    let variant = Variant(kind, atLeast: Int(width), format: ImageFormat(acceptedBy: request.head))
    guard let image = try await store.best(variant, among: shelf.picturedIDs(of: request.videoID)) else { return nil }
    return try request.answer(image, contentType: variant.format.contentType, caching: caching)
  }
}

extension WebRequest {
  fileprivate var videoID: String { parameters["video_id"] ?? "" }

  fileprivate var kind: ArtworkKind {
    get throws {
      guard let kind = ArtworkKind(rawValue: parameters["kind"] ?? "") else { throw ArtworkFailure.noKind }
      return kind
    }
  }

  fileprivate func answer(_ image: StoredImage, contentType: String, caching: String) throws -> WebResponse {
    var response: WebResponse
    switch Precondition(head, tag: image.tag) {
    case .holds: response = WebResponse(200, contentType: contentType, bytes: image.bytes)
    case .notModified: response = WebResponse(304)
    case .failed: throw Problem.preconditionFailed
    }
    response.head.add("ETag", image.tag)
    response.head.add("Vary", "Accept")
    response.head.add("Cache-Control", caching)
    // Whoever opens an SVG by itself has no more than a picture.
    response.head.add("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'")
    return response
  }
}

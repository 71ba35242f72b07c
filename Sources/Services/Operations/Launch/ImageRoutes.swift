// The logo and the icon. A confined ffmpeg writes them anew as PNG, so only their pixels reach viewers.

import Branding
import Media
import Web
import World

struct ImageRoutes {
  private enum Kind: String, CaseIterable, APIValue {
    case logo, icon

    var images: [BrandImage] { self == .logo ? [.logo] : [.smallIcon, .largeIcon] }
  }

  let brand: Brand
  let converter: Converter
  let world: World

  var routes: [Route] {
    [
      LaunchService.setImage.route { request, _ in try await set(request) },
      LaunchService.removeImage.route { request, _ in
        let kind = try Kind(request: request.parameter("kind"))
        try await brand.update { for image in kind.images { $0.images[image.rawValue] = nil } }
        return BrandingReport(brand)
      },
    ]
  }

  private func set(_ request: WebRequest) async throws -> BrandingReport {
    let images = try Kind(request: request.parameter("kind")).images
    try await converter.admit(or: Problem.busy("Too many images are being converted. Try again shortly.")) {
      let files = try await convert(request.body.collect(maxBytes: StillImage.maxUploadBytes), to: images)
      let names = images.map { _ in "\(world.entropy.uuid()).png" }
      try await brand.update(adding: Dictionary(uniqueKeysWithValues: zip(names, files))) { record in
        for (image, name) in zip(images, names) { record.images[image.rawValue] = name }
      }
    }
    return BrandingReport(brand)
  }

  private func convert(_ bytes: [UInt8], to images: [BrandImage]) async throws -> [[UInt8]] {
    guard let input = StillImage(bytes) else {
      let isSVG = bytes.prefix(4096).contains("<svg".utf8)
      let svg =
        "It is an SVG, which can contain scripts. Export it as PNG, or upload it in the desk, which converts it."
      throw Problem.unusableFile(isSVG ? svg : "It is not a PNG, JPEG or WebP image. Export it as PNG.")
    }
    let outputs = images.map { (["-vf", Self.filter(for: $0), "-c:v", "png"] + StillImage.outputOptions, $0.rawValue) }
    do {
      return try await converter.convert(
        bytes,
        Conversion(formats: input.demuxer, inputOptions: input.options, outputs: outputs, maxOutputBytes: 2 << 20))
    } catch ConversionFailure.tooLarge {
      throw Problem.unusableFile("It is too large. Scale it down to \(StillImage.maxPixels / 1_000_000) megapixels.")
    } catch ConversionFailure.unreadable {
      throw Problem.unusableFile("It is damaged or animated. Export it again as a still image.")
    }
  }

  private static func filter(for image: BrandImage) -> String {
    func fit(_ factor: String) -> String {
      "format=rgba,scale='max(1,round(iw*\(factor)))':'max(1,round(ih*\(factor)))':flags=lanczos,setsar=1"
    }
    if image == .logo { return fit("min(1,min(640/iw,160/ih))") }
    let side = image == .smallIcon ? 192 : 512
    return fit("\(side)/max(iw,ih)") + ",pad=\(side):\(side):-1:-1:color=black@0"
  }
}

extension LaunchService {
  public static let setImage = Operation<NoContent, BrandingReport>(
    .put, "/branding/images/{kind}", access: .operations, listener: .admin, name: "setBrandImage",
    summary: "Sets the logo or the icon from a PNG, JPEG or WebP file.",
    answers: [(200, "The image is set."), (400, "The kind is neither logo nor icon."), unusable],
    maxBodyBytes: UInt64(StillImage.maxUploadBytes), body: .binary)
  public static let removeImage = Operation<NoContent, BrandingReport>(
    .delete, "/branding/images/{kind}", access: .operations, listener: .admin, name: "removeBrandImage",
    summary: "Removes the logo or the icon.",
    answers: [(200, "The image is removed."), (400, "The kind is neither logo nor icon.")])
}

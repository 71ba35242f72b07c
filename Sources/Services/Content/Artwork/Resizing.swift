// ffmpeg's command line for a picture: decoded once, scaled to each width, written in each format. Nothing of an upload
// but its pixels reaches a viewer.

import Media

enum Resizing {
  static let maxUploadBytes = 20 << 20
  /// The decoder refuses more before it allocates anything: a few kilobytes of PNG can claim gigabytes.
  static let maxPixels = 40_000_000
  private static let maxVariantBytes = 2 << 20

  /// Its outputs are `kind.variants`.
  /// - Returns: nil where the bytes begin as no JPEG, PNG or WebP does.
  static func conversion(of image: [UInt8], to kind: ArtworkKind, from origin: ArtworkOrigin) -> Conversion? {
    guard let demuxer = demuxer(of: image) else { return nil }
    let crop = kind == .poster && origin == .frame ? "crop='min(iw,ih*2/3)':'min(ih,iw*3/2)'," : ""
    var chains = ["[0:v]\(crop)split=\(kind.widths.count)" + kind.widths.map { "[in\($0)]" }.joined()]
    for width in kind.widths {
      let factor = "min(1,min(\(width)/iw,\(kind == .poster ? width * 2 : width)/ih))"
      chains += [
        "[in\(width)]scale='max(1,round(iw*\(factor)))':'max(1,round(ih*\(factor)))':flags=lanczos,setsar=1,"
          + "format=bgra,split[webp\(width)][clear\(width)]",
        // JPEG has no transparency: what is clear becomes black.
        "[clear\(width)]format=gbrap,premultiply=inplace=1,format=gbrp,\(MediaTools.jpegColours)[jpeg\(width)]",
      ]
    }
    return Conversion(
      formats: demuxer, inputOptions: ["-xerror", "-max_pixels", "\(maxPixels)", "-f", demuxer],
      filterOptions: ["-filter_complex", chains.joined(separator: ";")],
      outputs: kind.variants.map { (options(of: $0), $0.name) }, maxOutputBytes: maxVariantBytes)
  }

  private static func options(of variant: Variant) -> [String] {
    let codec = variant.format == .webp ? ["-c:v", "libwebp", "-quality", "80"] : ["-c:v", "mjpeg", "-q:v", "4"]
    let label = "[\(variant.format.rawValue)\(variant.width)]"
    return ["-map", label, "-frames:v", "1", "-map_metadata", "-1", "-threads", "1", "-bitexact"] + codec
  }

  private static func demuxer(of image: [UInt8]) -> String? {
    if image.starts(with: [0xFF, 0xD8, 0xFF]) { return "jpeg_pipe" }
    if image.starts(with: [0x89] + "PNG".utf8) { return "png_pipe" }
    return image.starts(with: "RIFF".utf8) && image.dropFirst(8).starts(with: "WEBP".utf8) ? "webp_pipe" : nil
  }
}

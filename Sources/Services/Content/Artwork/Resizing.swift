// ffmpeg's command line for a picture: decoded once, scaled to each width, written in each format. Nothing of an upload
// but its pixels reaches a viewer.

import Media
import Titles

enum Resizing {
  private static let maxVariantBytes = 2 << 20

  /// Its outputs are `kind.variants`.
  /// - Returns: nil where the bytes begin as no JPEG, PNG or WebP does.
  static func conversion(of image: [UInt8], to kind: ArtworkKind, from origin: ArtworkOrigin) -> Conversion? {
    guard let still = StillImage(image) else { return nil }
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
      formats: still.demuxer, inputOptions: still.options,
      filterOptions: ["-filter_complex", chains.joined(separator: ";")],
      outputs: kind.variants.map { (options(of: $0), $0.name) }, maxOutputBytes: maxVariantBytes)
  }

  private static func options(of variant: Variant) -> [String] {
    let codec = variant.format == .webp ? ["-c:v", "libwebp", "-quality", "80"] : ["-c:v", "mjpeg", "-q:v", "4"]
    let label = "[\(variant.format.rawValue)\(variant.width)]"
    return ["-map", label] + StillImage.outputOptions + codec
  }
}

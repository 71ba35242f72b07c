// The sizes and formats in which a picture is kept. All are made when it comes in, so that no viewer starts a process.

import HTTP
import Titles

extension ArtworkKind {
  /// Pixels, the smallest first.
  var widths: [Int] { self == .backdrop ? [320, 640, 1280, 1920] : [160, 320, 640, 960] }

  var variants: [Variant] { variants(in: nil) }

  func variants(in language: String?) -> [Variant] {
    widths.flatMap { width in
      ImageFormat.allCases.map { Variant(kind: self, width: width, format: $0, language: language) }
    }
  }
}

enum ImageFormat: String, CaseIterable, Sendable {
  case webp, jpeg

  var contentType: String { "image/\(rawValue)" }

  /// WebP for a client that names it: `*/*` is sent by those that cannot show it, too.
  init(acceptedBy head: RequestHead) {
    let ranges = head.values(of: "accept").flatMap { $0.lowercased().filter { !$0.isWhitespace }.split(separator: ",") }
    let isNamed = ranges.contains { range in
      let parts = range.split(separator: ";")
      return parts.first == "image/webp" && !parts.contains { $0.hasPrefix("q=") && Double($0.dropFirst(2)) == 0 }
    }
    self = isNamed ? .webp : .jpeg
  }
}

struct Variant: Hashable, Sendable {
  static let defaultWidth = 640

  var kind: ArtworkKind
  /// Pixels at most: a picture is never enlarged.
  var width: Int
  var format: ImageFormat
  /// Nil for the title's usual image.
  var language: String?

  /// Such as `poster-320.webp` or `de/logo-320.webp`; it is a part of its row's key.
  var name: String { (language.map { $0 + "/" } ?? "") + "\(kind.rawValue)-\(width).\(format.rawValue)" }
}

extension Variant {
  /// The smallest that is as wide as wanted, else the largest.
  init(_ kind: ArtworkKind, atLeast wanted: Int, format: ImageFormat) {
    self.init(kind: kind, width: kind.widths.first { $0 >= wanted } ?? kind.widths.reduce(0, max), format: format)
  }
}

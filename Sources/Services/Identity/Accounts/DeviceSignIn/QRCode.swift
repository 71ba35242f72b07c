// A QR code from libqrencode, as the data of an SVG path.

import CQREncode
import Web

struct QRCode: APIObject {
  static var blank: Self { Self() }
  var size = 0
  var path = ""

  mutating func list(_ field: inout APIFields) {
    field("size", &size, "Width and height in modules, including the quiet zone.")
    field("path", &path, "SVG path data. Fill it black on a white square of that size.")
  }
}

extension QRCode {
  private static let maxTextBytes = 320
  private static let quietZoneModules = 4

  /// Nil if the text is too long.
  init?(_ text: String) {
    guard text.utf8.count <= Self.maxTextBytes, let code = unsafe QRcode_encodeString8bit(text, 0, QR_ECLEVEL_M) else {
      return nil
    }
    defer { unsafe QRcode_free(code) }
    let width = unsafe Int(code.pointee.width)
    let modules = unsafe Array(UnsafeBufferPointer(start: code.pointee.data, count: width * width))
    self.init(size: width + 2 * Self.quietZoneModules)
    for row in 0..<width {
      // The lowest bit is set in a dark module.
      for run in (0..<width).split(whereSeparator: { modules[row * width + $0] & 1 == 0 }) {
        let left = run.lowerBound + Self.quietZoneModules
        path += "M\(left) \(row + Self.quietZoneModules)h\(run.count)v1H\(left)z"
      }
    }
  }
}

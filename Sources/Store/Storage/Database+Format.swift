// The format of a data directory is named in the file FORMAT: decimal digits and a checksum. It is read before LevelDB
// is opened, since opening rewrites files. Formats 1 and 2 have no such file.

import Base

extension Database {
  static let formatName = "FORMAT"

  /// Nil without a readable file. A damaged one refuses nobody, and is written again.
  var format: Int? {
    guard let bytes = try? readFile(Self.formatName) else { return nil }
    return Int(String(decoding: bytes.prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self))
  }

  /// - Throws: `newerFormat`
  func checkFormat() throws(StorageFailure) {
    let newest = Int(FeatureLevel.newest.number)
    guard let format, format > newest else { return }
    throw .newerFormat(
      "\(directory) has data format \(format), and this release reads formats 1 to \(newest). Nothing was changed."
        + " Install a release for which marquee version shows format \(format) or later")
  }
}

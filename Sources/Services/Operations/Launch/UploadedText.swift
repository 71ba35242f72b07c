// A text file as an operator's editor has saved it.

import Text
import Web

struct UploadedText {
  static let encodingField = RouteField(
    "encoding", .string, isRequired: false, "The file's encoding, such as WINDOWS-1252. Default: detected.",
    option: .named("--encoding", value: "NAME"))
  private static let otherFormats: [(start: [UInt8], name: String)] = [
    (Array("%PDF".utf8), "a PDF"), (Array("{\\rtf".utf8), "an RTF document"),
    ([0x50, 0x4B, 3, 4], "a ZIP archive or an office document"), ([0xD0, 0xCF, 0x11, 0xE0], "an office document"),
    ([0x1F, 0x8B], "compressed with gzip"), ([0xDE, 0x12, 0x04, 0x95], "a gettext MO file"),
  ]

  /// Its lines end with LF.
  let text: String
  let warnings: [String]

  /// - Parameter remedy: says which format is expected.
  init(_ bytes: [UInt8], encoding: String?, remedy: String) throws(Problem) {
    if let format = Self.otherFormats.first(where: { bytes.starts(with: $0.start) }) {
      throw .unusableFile("It is \(format.name). \(remedy)")
    }
    let decoded: DecodedText
    do { decoded = try DecodedText(bytes, encoding: encoding) } catch {
      throw .unusableFile("It cannot be decoded: \(error).")
    }
    let lines = decoded.text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
    text = lines.joined(separator: "\n").filter { $0 != "\u{FEFF}" && $0 != "\u{1A}" && $0 != "\0" }
    guard !text.allSatisfy(\.isWhitespace) else { throw .unusableFile("It is empty. \(remedy)") }
    let guess =
      "The file is not valid UTF-8, and was read as \(decoded.encoding). If letters look wrong, save it as UTF-8."
    warnings = decoded.isGuessed ? [guess] : []
  }
}

extension Problem {
  static func unusableFile(_ detail: String) -> Problem {
    Problem(422, "unusable-file", "The file cannot be used", detail)
  }
}

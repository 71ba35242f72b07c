// Users' text files, in whatever encoding an editor saved them.

import Text

extension Files {
  public static func decodedText(_ path: String, maxBytes: Int = defaultMaxBytes) throws -> DecodedText {
    let bytes = try read(path, maxBytes: maxBytes)
    do { return try DecodedText(bytes) } catch { throw CommandFailure("\(path): \(error)") }
  }

  /// - Parameter encoding: the value of the command's `--encoding`.
  public static func decodedText(_ path: String, encoding: String?, maxBytes: Int = defaultMaxBytes) throws
    -> DecodedText
  {
    let bytes = try read(path, maxBytes: maxBytes)
    do { return try DecodedText(bytes, encoding: encoding) } catch { throw CommandFailure("\(path): \(error)") }
  }

  /// For a file whose encoding must not be guessed: UTF-8 if it has a byte order mark, and otherwise its own bytes.
  public static func unmarked(_ path: String, maxBytes: Int = defaultMaxBytes) throws -> [UInt8] {
    let bytes = try read(path, maxBytes: maxBytes)
    guard DecodedText.isMarked(bytes) else { return bytes }
    do { return Array(try DecodedText(bytes).text.utf8) } catch { throw CommandFailure("\(path): \(error)") }
  }
}

extension DecodedText {
  /// What to tell the user if the encoding was guessed.
  public var guessNote: String? {
    guard isGuessed else { return nil }
    return "the file is not valid UTF-8, and it was read as \(encoding); if letters look wrong, save it as UTF-8"
  }
}

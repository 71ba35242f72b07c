// The encoding in which a node is to read a subtitle file.

import CLI
import LocalSystem
import Media
import Subtitles
import Text

struct SubtitleEncoding {
  static let option = OptionRule(
    name: "--encoding", value: "NAME", help: "The encoding of subtitle files that are not UTF-8 (default: detected).")

  /// Nil if the node is to detect it.
  let name: String?
  /// Says so if the node will have to guess.
  let note: String?

  /// - Throws: if the file is unreadable or too large to upload.
  init(ofFile path: String, named: String?) throws(FileFailure) {
    let bytes = try Files.read(path, maxBytes: SubtitleTrack.maxBytes)
    name = DecodedText.encoding(named, unlessUTF8: bytes)
    note = (try? SubtitleFile(bytes, encoding: name))?.guessedEncoding.map {
      "the file is not valid UTF-8, and it was read as \($0); if letters look wrong, pass --encoding"
    }
  }
}

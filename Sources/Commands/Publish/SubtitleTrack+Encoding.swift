// Warns of a subtitle file whose encoding is unknown.

import LocalSystem
import Media
import Text

extension SubtitleTrack {
  /// Says so if a node will have to guess the file's encoding.
  /// - Throws: if the file is unreadable or too large to upload.
  func encodingNote(ofFile path: String) throws(FileFailure) -> String? {
    let bytes = try Files.read(path, maxBytes: Self.maxBytes)
    // EBU STL is binary, and names its own encoding.
    guard !path.lowercased().hasSuffix(".stl") else { return nil }
    return (try? DecodedText(bytes, language: language))?.guessNote
  }
}

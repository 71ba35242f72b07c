// Warns of a subtitle file whose encoding is unknown.

import LocalSystem
import Media
import Subtitles

extension SubtitleTrack {
  /// Says so if a node will have to guess the file's encoding.
  /// - Throws: if the file is unreadable or too large to upload.
  func encodingNote(ofFile path: String) throws(FileFailure) -> String? {
    let bytes = try Files.read(path, maxBytes: Self.maxBytes)
    return (try? SubtitleFile(bytes))?.guessedEncoding.map {
      "the file is not valid UTF-8, and it was read as \($0); if letters look wrong, save it as UTF-8"
    }
  }
}

// An editor's upload or removal of one kind of artwork, in all its sizes, as the journal stores it.

import Base
import Titles

struct ArtworkEdit {
  let videoID: String
  let kind: ArtworkKind
  var language: String?
  /// In the order of `kind.variants`; empty for a removal.
  var images: [[UInt8]] = []
}

extension ArtworkEdit: JournaledEdit {
  var latestWriteMicroseconds: Int64 { 0 }

  var bytes: [UInt8] {
    var writer = ByteWriter()
    writer.lengthPrefixed(videoID)
    writer.lengthPrefixed(kind.rawValue + (language.map { " " + $0 } ?? ""))
    for image in images { writer.lengthPrefixed(image) }
    return writer.take()
  }

  init(bytes: [UInt8]) throws {
    self = try bytes.withReader { reader in
      let videoID = try reader.lengthPrefixedString()
      let words = try reader.lengthPrefixedString().split(separator: " ").map(String.init)
      guard let kind = words.first.flatMap(ArtworkKind.init) else { throw ArtworkFailure.noKind }
      var edit = ArtworkEdit(videoID: videoID, kind: kind, language: words.dropFirst().first)
      while !reader.isAtEnd { edit.images.append(try reader.lengthPrefixed()) }
      return edit
    }
  }
}

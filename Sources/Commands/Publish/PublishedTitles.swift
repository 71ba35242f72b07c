// Reads the list of published titles.

import Connect
import LocalSystem
import Playback
import Titles
import Web

extension APIClient {
  /// In the order of their IDs.
  func publishedTitles() throws -> [APIVerbatim<EncodedTitle>] {
    try RealLoop.run { world in
      var titles: [APIVerbatim<EncodedTitle>] = []
      while true {
        let call = PlaybackService.listVideos.call(query: ["after": titles.last?.value.videoID])
        let answer = try await call.send("the titles", through: self, world: world)
        if answer.value.items.isEmpty { break }
        titles += APIList<EncodedTitle>.verbatimItems(of: answer.json)
      }
      return titles.map { (id: $0.value.videoID, title: $0) }.sorted { $0.id < $1.id }.map(\.title)
    }
  }
}

// What a series costs the store, with all services together.

import Testing

@Suite struct SeriesCostTests {
  private func bed(episodes count: Int) throws -> ViewingBed {
    let bed = try ViewingBed()
    let episodes = (1...count).map {
      #"{"season_number":1,"episode_number":\#($0),"episode_id":"cedar-\#($0)","title":"E"}"#
    }
    try bed.put("cedar", #""title":"Cedar","type":"series","episodes":[\#(episodes.joined(separator: ","))]"#)
    return bed
  }

  @Test func aManifestReadsAsMuchWithAThousandEpisodesAsWithTen() throws {
    let reads = try [10, 1000].map { count in
      let bed = try bed(episodes: count)
      bed.bed.replica.reads = []
      _ = try bed.begin("cedar", as: 0)
      return bed.bed.replica.reads.count
    }
    #expect(reads[0] > 0 && reads[0] == reads[1])
  }

  @Test func anEpisodesHeartbeatsWriteAsMuchAsAFilms() throws {
    let writes = try ["alder", "cedar-1"].map { id in
      let bed = try bed(episodes: 10)
      let playback = try bed.begin(id, as: 0)
      bed.bed.replica.writes = []
      for position in 0..<10 { try bed.ask(.put, "heartbeat", playback + #","position_ms":\#(position)"#, as: 0) }
      return bed.bed.replica.writes.count
    }
    #expect(writes[0] > 0 && writes[0] == writes[1])
  }
}

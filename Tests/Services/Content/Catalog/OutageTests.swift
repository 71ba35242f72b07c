// The catalogue without a quorum.

import Ring
import TestStore
import Testing

@Suite struct OutageTests {
  private let bed = CatalogBed()

  private func insert(_ id: String) { bed.cql("INSERT INTO marquee.videos (video_id, title) VALUES ('\(id)', 'T')") }

  @Test func oneReplicaFillsTheShelfButDoesNotChangeIt() throws {
    insert("a")
    bed.bed.replica.unavailable = [.localQuorum, .quorum]
    try bed.update()
    #expect(try bed.found() == ["a"] && bed.get("/titles/a").status == 200 && bed.edit("/a").status == 200)
    insert("b")
    try bed.update(seconds: 30)
    #expect(try bed.found() == ["a"] && bed.bed.rows("SELECT id FROM marquee.title_changes").isEmpty)
    bed.bed.replica.unavailable = []
    try bed.update(seconds: 2)
    #expect(try bed.found().sorted() == ["a", "b"])
  }
}

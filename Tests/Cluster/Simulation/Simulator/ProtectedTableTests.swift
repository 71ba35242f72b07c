// A title without licence rows plays everywhere, so a statement that empties their table would open every title.

import Base
import Testing
import World

@testable import Simulator

@Suite struct ProtectedTableTests {
  private let cluster = SimulatedCluster(seed: 1, nodes: 3)
  private let site: OperatedCluster

  init() throws {
    site = OperatedCluster(cluster)
    cluster.stressesStorage = false
    try site.settle()
    try site.require(.post, "/schema")
    cluster.run(seconds: 3)
  }

  @Test func noSchemaChangeOpensATitle() throws {
    site.execute([
      "INSERT INTO marquee.videos (video_id, title) VALUES ('film', 'Film')",
      "INSERT INTO marquee_strong.licences (video_id, id, territories) VALUES ('film', uuid(), {'GB'})",
    ])
    let rights = try site.require(.get, "/licences/film")
    #expect(rights.text.contains("GB"))
    for statement in [
      "ALTER TABLE marquee_strong.licences DROP territories", "TRUNCATE marquee_strong.licences",
      "DROP TABLE marquee_strong.licences", "DROP TABLE IF EXISTS marquee_strong.licences",
    ] {
      let isRefused = site.execute([statement])[0] == nil
      #expect(isRefused, "\(statement)")
      cluster.run(seconds: 5)
      #expect(site.ask(.get, "/licences/film") == rights, "\(statement)")
    }
  }

  @Test func itsRowsItsOptionsAndOtherTablesCanChange() {
    let answers = site.execute([
      "DELETE FROM marquee_strong.licences WHERE video_id = 'film'",
      "ALTER TABLE marquee_strong.licences WITH gc_grace_seconds = 900000",
      "CREATE TABLE marquee.licences (k INT PRIMARY KEY)", "DROP TABLE marquee.licences",
      "TRUNCATE marquee_strong.billing_figures",
    ])
    #expect(!answers.contains(nil), "\(answers)")
  }
}

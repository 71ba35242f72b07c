import Base
import TestWeb
import Testing

@testable import Catalog

@Suite struct EditorListTests {
  private let bed = CatalogBed()
  private var now: Int64 { bed.site.loop.clock.wallMilliseconds }
  private let day: Int64 = 86_400_000

  private func listed(_ query: String) throws -> [String] {
    try bed.edit("-entries?\(query)").json?["titles"]?.array?.compactMap { $0["video_id"]?.string } ?? []
  }

  private func license(_ id: String, _ number: Int, _ columns: String, _ values: String) {
    let window = "00000000-0000-4000-8000-00000000000\(number)"
    bed.cql("INSERT INTO marquee_strong.licences (video_id, id, \(columns)) VALUES ('\(id)', \(window), \(values))")
  }

  @Test func `editors find titles in any state by parts of their names and IDs`() throws {
    let episode = #"{"season_number":1,"episode_number":1,"episode_id":"cafe-1","title":"Café"}"#
    _ = try bed.importTitles(
      """
      {"video_id":"a","title":"Le Grand Café","state":"draft"}
      {"video_id":"b","title":"Cafe Society","live_from_ms":\(now + day)}
      {"video_id":"c","title":"CAFÉ","state":"withdrawn"}
      {"video_id":"tt42","title":"Tea","type":"series","episodes":[\(episode)]}
      """)
    #expect(try bed.edit("-entries").problem == "catalog")
    try bed.update()
    #expect(try listed("q=cafe") == ["c", "b", "a"])
    #expect(try listed("q=AF%C3%89%20gran") == ["a"])
    #expect(try listed("q=t42") == ["tt42"])
    #expect(try listed("status=scheduled") == ["b"])
    #expect(try listed("offset=3") == ["tt42"])
    #expect(try bed.edit("-entries?status=gone").status == 400)
  }

  @Test func `a licence is ending unless another window continues all of it`() throws {
    for id in ["later", "soon", "renewed", "narrowed", "far"] { _ = try bed.put(id, #"{"title":"A"}"#) }
    let ends = ["later": 9, "soon": 2, "renewed": 1, "narrowed": 5, "far": 40]
    for (id, days) in ends { license(id, 1, "territories, ends_at", "{'GB', 'IE'}, \(now + Int64(days) * day)") }
    license("renewed", 2, "starts_at", "\(now - day)")
    license("narrowed", 2, "territories", "{'GB'}")
    try bed.update()
    #expect(try listed("ending_within_days=30") == ["soon", "narrowed", "later"])
  }

  @Test func `the checklist agrees with what a viewer gets`() throws {
    func unmet(_ query: String = "country=GB&plan=basic") throws -> [String] {
      let checks = try bed.edit("/film/checklist?\(query)").json?["checks"]?.array ?? []
      return checks.filter { $0["is_met"] == false }.compactMap { $0["name"]?.string }
    }
    func isPlayable() throws -> Bool { try bed.get("/titles/film").json?["is_available"] == true }
    bed.cql("INSERT INTO marquee.users (user_id, country) VALUES (\(Site.userID), 'GB')")
    #expect(try bed.edit("/film/checklist?plan=basic").status == 404)
    _ = try bed.put("film", #"{"title":"A","state":"draft"}"#)
    license("film", 1, "territories, plans", "{'GB'}, {'premium'}")
    #expect(try unmet() == ["publication", "encode", "licence"] && !isPlayable())
    _ = try bed.put("film", #"{"title":"A","state":"live"}"#)
    bed.cql("INSERT INTO marquee.encodes (video_id, dash_path) VALUES ('film', 'a')")
    #expect(try unmet() == ["licence"] && !isPlayable())
    #expect(try unmet("country=GB&plan=premium").isEmpty && unmet("plan=premium") == ["licence"])
    license("film", 2, "territories", "{'GB'}")
    #expect(try unmet().isEmpty && isPlayable())
  }
}

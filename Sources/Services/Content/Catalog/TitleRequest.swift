// What a PUT, a PATCH or a line of an import asks of one title.

import Base
import HTTP
import Titles
import Web

struct TitleRequest {
  let id: String
  let json: JSON
  /// Whether the fields that it lacks are cleared.
  let replaces: Bool
  /// With its preconditions; nil for an import.
  let head: RequestHead?

  init(_ request: WebRequest, replaces: Bool) throws {
    id = try request.parameter("video_id").identifier(maxBytes: Title.maxIDBytes)
    json = request.json.json
    self.replaces = replaces
    head = request.head
  }

  init(importing line: JSON, replaces: Bool) throws(Problem) {
    id = try RequestValue(line).object(of: Title.fieldNames)["video_id"].identifier(maxBytes: Title.maxIDBytes)
    json = line
    self.replaces = replaces
    head = nil
  }

  var isImport: Bool { head == nil }
  var hasState: Bool { json["state"]?.string != nil }

  /// The series of an episode's own entry. An import may name one that lists it only in a later line.
  var importedSeriesID: String? { isImport ? json["episode_of"]?.string : nil }

  /// An export has an episode's name and synopsis twice: in its own entry, and in its series' list, which counts.
  var isExportedEpisode: Bool { importedSeriesID != nil && hasState && json["title"] != nil }

  /// - Parameter old: as editors see it; nil for a new title.
  func result(changing old: Title?) throws(Problem) -> Title {
    if replaces { return try Title(RequestValue(json), id: id) }
    guard old != nil || json["title"] != nil else {
      guard isImport else { throw Shelf.noTitle }
      throw .badRequest("No title has the ID \(id), and a new one needs a title.", pointer: "/title")
    }
    let base = old ?? Title(id: id, title: "")
    return try base.applying(patch: json, mergesEpisodes: isImport)
  }
}

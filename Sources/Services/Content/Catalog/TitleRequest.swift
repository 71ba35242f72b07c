// What a PUT, a PATCH or a line of an import asks of one title.

import Base
import HTTP
import Titles
import Web

struct TitleRequest {
  let id: String
  var json: JSON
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

  /// A patch that another service makes while it answers a request.
  init(patch: JSON, of id: String, for request: WebRequest) {
    self.id = id
    json = patch
    replaces = false
    head = request.head
  }

  init(importing line: JSON, replaces: Bool) throws(Problem) {
    id = try RequestValue(line).object(of: ImportLine.fieldNames)["video_id"].identifier(maxBytes: Title.maxIDBytes)
    json = line
    self.replaces = replaces
    head = nil
  }

  var isImport: Bool { head == nil }
  var hasState: Bool { json["state"]?.string != nil }

  /// The series of an episode's own entry. An import may name one that lists it only in a later line.
  var importedSeriesID: String? { isImport ? json["episode_of"]?.string : nil }

  /// Whether it is an episode's own row from an export, with the name and the synopsis that it had there.
  var keepsListedTexts: Bool {
    importedSeriesID != nil && json["title"] != nil && ListedTexts.edits(in: json).isEmpty
  }

  /// Whether a series keeps the episodes that the request's list lacks.
  var keepsOtherEpisodes: Bool { isImport && !replaces && json["episodes"]?.array?.isEmpty == false }

  /// - Parameter old: as editors see it; nil for a new title.
  func result(changing old: Title?, isEpisode: Bool) throws(Problem) -> Title {
    guard isImport else { return try result(of: json, changing: old) }
    let patch = try ImportLine.patch(json, for: replaces ? nil : old, isEpisode: isEpisode)
    return try ImportLine.raisingRatings(of: result(of: patch, changing: old), by: json)
  }

  private func result(of json: JSON, changing old: Title?) throws(Problem) -> Title {
    if isImport, replaces, json["title"] == nil {
      throw .badRequest(
        "With --replace, every row needs a title. Add it, or import without --replace.", pointer: "/title")
    }
    if replaces { return try Title(RequestValue(json), id: id) }
    guard old != nil || json["title"] != nil else {
      guard isImport else { throw Shelf.noTitle }
      throw .badRequest("No title has the ID \(id), and a new one needs a title.", pointer: "/title")
    }
    let base = old ?? Title(id: id, title: "")
    return try base.applying(patch: json, mergesEpisodes: isImport)
  }
}

extension RequestHead {
  /// Checks If-Match and If-None-Match against a title's ETag.
  /// - Parameter title: as editors see it; nil if there is none.
  func requireVersion(of title: Title?) throws(Problem) {
    guard Precondition(self, tag: title.map { "\"\(Title.version($0.json.text))\"" }) == .holds else {
      throw .preconditionFailed
    }
  }
}

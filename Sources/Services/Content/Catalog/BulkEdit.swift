// One change to many titles, or a preview of it.

import Base
import Titles
import Viewers
import Web

struct BulkEdit: APIObject {
  static let maxTitles = 250
  private static let maxGenres = 32

  static var blank: Self { Self() }
  var videoIDs: [String] = []
  var state: PublicationState?
  var rating: String?
  var licensor: String?
  var popularity: Int64?
  var addedGenres: [String] = []
  var removedGenres: [String] = []
  var isPreview = false

  mutating func list(_ field: inout APIFields) {
    field("video_ids", &videoIDs, "Up to \(Self.maxTitles).") {
      try $0.items(max: Self.maxTitles).map { try $0.identifier(maxBytes: Title.maxIDBytes) }
    }
    field("state", &state, "A scheduled title keeps its date.")
    field("maturity_rating", &rating)
    field("licensor", &licensor)
    field("popularity", &popularity) { try $0.integer(in: 0...1000) }
    field("add_genres", &addedGenres, presence: .defaulted) { try $0.texts(max: Self.maxGenres) }
    field("remove_genres", &removedGenres, "Case does not matter.", presence: .defaulted) {
      try $0.texts(max: Self.maxGenres)
    }
    field("is_preview", &isPreview, "Changes nothing, and answers as if it had.", presence: .defaulted)
  }

  func validate(_ request: RequestValue) throws(Problem) {
    if patch(for: .blank).isEmpty, removedGenres.isEmpty {
      throw request.refused("Name at least one change, such as state or add_genres.")
    }
    if let rating, Maturity(understanding: rating, country: nil) == nil {
      throw request["maturity_rating"].refused("This rating is not understood. Write an age, such as 12+.")
    }
  }

  func patch(for title: Title) -> [JSON.Member] {
    var genres = title.genres
    for genre in addedGenres where !genres.contains(where: { $0.lowercased() == genre.lowercased() }) {
      genres.append(genre)
    }
    genres.removeAll { genre in removedGenres.contains { $0.lowercased() == genre.lowercased() } }
    return JSON.present([
      "state": state?.apiJSON, "maturity_rating": rating?.apiJSON, "licensor": licensor?.apiJSON,
      "popularity": popularity?.apiJSON, "genres": genres == title.genres ? nil : genres.apiJSON,
    ]).members ?? []
  }
}

struct EditedTitle: APIListItem {
  struct Change: APIObject {
    static var blank: Self { Self() }
    var name = ""
    var old = ""
    var new = ""

    mutating func list(_ field: inout APIFields) {
      field("field", &name)
      field("old", &old, "As text; empty if it had none.")
      field("new", &new)
    }
  }

  static let listName = "titles"
  static var blank: Self { Self() }
  var videoID = ""
  var title = ""
  var changes: [Change] = []
  var problem: String?

  mutating func list(_ field: inout APIFields) {
    field("video_id", &videoID)
    field("title", &title)
    field("changes", &changes, "Empty if it is already as wanted.")
    field("problem", &problem, "Why this title is left as it is.")
  }
}

/// Loop-bound.
struct BulkEditRoute {
  private static let operation = Operation<BulkEdit, APIList<EditedTitle>>(
    .post, "/api/v1/catalog-edits", access: .content, name: "editTitles",
    summary: "Makes one change to many titles, or previews it. Safe to retry.",
    answers: [(200, "What has changed in each title, or why it was refused.")])

  let edits: CatalogEdits

  var route: Route {
    Self.operation.route { request, edit in
      var edited: [EditedTitle] = []
      while edited.count < edit.videoIDs.count {
        let waiting = Array(edit.videoIDs[edited.count...])
        var batch: [EditedTitle] = []
        func run(_ transaction: CatalogTransaction) async throws {
          batch = []
          try await transaction.load(waiting)
          for id in waiting where !transaction.isFull {
            batch.append(try await apply(edit, to: id, in: transaction, for: request))
          }
        }
        try await edit.isPreview ? edits.preview(run) : edits.commit(by: request.bearer?.subject ?? "", run)
        edited += batch
      }
      if !edit.isPreview, request.waitsForNodes { await edits.version.waitForNodes() }
      return APIList(edited)
    }
  }

  private func apply(_ edit: BulkEdit, to id: String, in transaction: CatalogTransaction, for request: WebRequest)
    async throws -> EditedTitle
  {
    func text(_ value: JSON?) -> String {
      value?.array?.map(text).sorted().joined(separator: ", ") ?? value.map { $0.string ?? $0.text } ?? ""
    }
    guard let old = try await transaction.entry(id)?.shown else {
      return EditedTitle(videoID: id, problem: "The catalogue does not list it.")
    }
    let before = old.json
    let patch = edit.patch(for: old).filter { text($0.value) != text(before[$0.key]) }
    var edited = EditedTitle(videoID: id, title: old.title)
    guard !patch.isEmpty else { return edited }
    do {
      try await TitleEditor(transaction: transaction).apply(TitleRequest(patch: .object(patch), of: id, for: request))
      edited.changes = patch.map { EditedTitle.Change(name: $0.key, old: text(before[$0.key]), new: text($0.value)) }
    } catch let problem as Problem {
      edited.problem = problem.detail.isEmpty ? problem.text : problem.detail
    }
    return edited
  }
}

// Operations for the tests of calls and commands.

import Web

struct Note: APIListItem {
  static let blank = Note()
  static let listName = "notes"
  var text = ""
  var topic: String?
  var maxAge: Int?
  var weight: Double?
  var isPinned = false
  var tags: [String] = []
  var author: String?

  mutating func list(_ field: inout APIFields) {
    field("text", &text, option: .position("TEXT"))
    field("topic", &topic, option: .position("TOPIC"))
    field("max_age", &maxAge, "In days.")
    field("weight", &weight, option: .named("--kg", value: "KILOS"))
    field("pinned", &isPinned, presence: .defaulted)
    field("tags", &tags, presence: .defaulted)
    field("author", &author, option: .omitted)
  }
}

enum Notes {
  static let set = Operation<Note, Note>(
    .put, "/notes/{name}", access: .support, listener: .admin, name: "setNote", summary: "Stores a note.",
    command: ["note", "set"], answers: [(200, "The note.")])
  static let list = Operation<NoContent, APIList<Note>>(
    .get, "/notes", access: .support, listener: .admin, name: "notes", summary: "Lists the notes.",
    command: ["note", "list"],
    query: [RouteField("about", .string), RouteField("local", .boolean, isRequired: false)], answers: [(200, "All.")])
  static let remove = Operation<NoContent, NoContent>(
    .delete, "/notes/{name}", access: .support, listener: .admin, name: "removeNote", summary: "Removes a note.",
    answers: [(204, "Done.")])
}

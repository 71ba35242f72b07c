// The options, words and default table that a command gets from its operation.

import Base
import CLI
import Testing
import Web

@testable import Connect

/// What the operation's command makes of its words. Nothing is sent.
private func given<Input, Output>(_ operation: Operation<Input, Output>, _ words: [String], options: [OptionRule] = [])
  throws -> OperationArguments<Input, Output>
{
  var found: OperationArguments<Input, Output>?
  let command = operation.command("the note", options: options) {
    found = $0
    return CommandResult(.null, "")
  }
  _ = try command.run(Arguments.parse(words, positions: command.positions, options: command.options))
  return try #require(found)
}

@Suite struct OperationCommandTests {
  @Test func theUsageComesFromThePathAndTheFields() {
    let set = Notes.set.command("the note")
    #expect(
      set.synopsis == "marquee note set NAME TEXT [TOPIC] [--max-age N] [--kg KILOS] [--pinned] [--tags LIST] [--json]"
        + " [connection options]")
    #expect(set.summary == "Stores a note." && set.options.first?.help == "In days.")
    #expect(Notes.list.command("the notes").synopsis.hasPrefix("marquee note list --about TEXT [--local] [--json]"))
    #expect(Notes.set.command("the note", positions: ["ID"]).positions == ["ID", "TEXT", "[TOPIC]"])
  }

  @Test func valuesGetTheirFieldsTypes() throws {
    let set = try given(Notes.set, ["a/b", "hi", "x", "--max-age", "3", "--kg=1.5", "--pinned", "--tags", "c,d"])
    #expect(set.call.target == "/notes/a%2Fb")
    #expect(
      JSON.object(set.members).text
        == #"{"text":"hi","topic":"x","max_age":3,"weight":1.5,"pinned":true,"tags":["c","d"]}"#)
    #expect(set.input.maxAge == 3 && set.input.isPinned)
  }

  @Test func whatIsNotGivenIsLeftToTheNode() throws {
    var set = try given(Notes.set, ["a", "hi"])
    #expect(JSON.object(set.members).text == #"{"text":"hi"}"#)
    set.set("text", to: "ho")
    #expect(JSON.object(set.members).text == #"{"text":"ho"}"#)
  }

  @Test func queryFieldsGoIntoTheTarget() throws {
    #expect(try given(Notes.list, ["--about", "a b"]).call.target == "/notes?about=a%20b")
    #expect(try given(Notes.list, ["--local", "--about=&"]).call.target == "/notes?about=%26&local=true")
  }

  @Test(arguments: ["--max-age=1.5", "--max-age=", "--kg=nan", "--kg=heavy", "--pinned=yes", "--author=me"])
  func aWrongOptionIsNamed(option: String) {
    let failure = #expect(throws: UsageFailure.self) { try given(Notes.set, ["a", "hi", option]) }
    #expect(failure?.message.contains(option.prefix { $0 != "=" }) == true)
  }

  @Test func anOptionCanTakeAFieldsPlace() throws {
    let options = [OptionRule(name: "--quiet", help: ""), OptionRule(name: "--max-age", value: "DURATION", help: "")]
    let names = Notes.set.command("the note", options: options).ownOptions.map(\.synopsis)
    #expect(names == ["--max-age DURATION", "--kg KILOS", "--pinned", "--tags LIST", "--quiet", "--json"])
    let set = try given(Notes.set, ["a", "hi", "--max-age", "3d"], options: options)
    #expect(set.input.maxAge == nil && set.arguments.text("--max-age") == "3d")
  }

  @Test func aListIsATable() {
    let page = APIPage([Note(text: "a", tags: ["b", "c"]), Note(text: "longer", maxAge: 2)], nextCursor: "n")
    let result = CommandResult(table: page.json, fields: APIPage<Note>.fields)
    #expect(result.json == page.json)
    #expect(
      result.text == """
        TEXT    TOPIC  MAX_AGE  WEIGHT  PINNED  TAGS  AUTHOR
        a                               false   b,c
        longer         2                false
        next_cursor  n
        """)
  }

  @Test func anEmptyResponseIsSaidInWords() {
    #expect(CommandResult(table: APIList<Note>([]).json, fields: APIList<Note>.fields).text == "no notes")
    let done = CommandResult(table: .null, fields: NoContent.fields)
    #expect(done.text == "done" && done.json == .object([]))
  }

  @Test func aUsersTextCannotAddARowOrControlTheTerminal() {
    let note = Note(text: "a\nb\u{1B}[2J")
    let table = CommandResult(table: APIList([note]).json, fields: APIList<Note>.fields).text
    let pairs = CommandResult(table: note.json, fields: Note.fields).text
    #expect(table.split(separator: "\n").count == 2 && pairs.split(separator: "\n").count == 3)
    #expect(!(table + pairs).contains("\u{1B}"))
  }
}

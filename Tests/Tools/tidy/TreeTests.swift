// The rules that need the whole tree, each on a small one that must pass and one that must not.

import Testing

@testable import tidy

private func messages(_ findings: [Finding]) -> [String] { findings.map { "\($0.path): \($0.message)" } }

private func tree(_ files: KeyValuePairs<String, String>) -> [SourceFile] {
  files.map { SourceFile(path: $0.key, text: $0.value) }
}

@Suite struct ArrowTests {
  static let table = [ModuleRule("A", ["B"], system: ["Glibc"]), ModuleRule("B"), ModuleRule("C")]

  @Test func anArrowThatNoFileWalksIsFound() {
    let walked = tree(["Sources/A/A.swift": "import B\n", "Sources/A/C.swift": "import Glibc\n"])
    #expect(Check.deadArrows(walked, table: Self.table, unsettled: []).isEmpty)
    // A test's import, or a comment's, is none of the room's.
    let dead = tree(["Sources/A/A.swift": "import Glibc // import B\n", "Tests/A/A.swift": "import B\n"])
    let found = Check.deadArrows(dead, table: Self.table, unsettled: [])
    #expect(found.map(\.message) == ["no file of A imports B: take the arrow away"])
    #expect(Check.deadArrows(dead, table: Self.table, unsettled: ["Sources/A/"]).isEmpty)
  }

  @Test func anExtraArrowOfTestsIsWalkedAndNoDouble() {
    let files = tree([
      "Sources/A/A.swift": "import B\nimport Glibc\n", "Tests/A/A.swift": "import B\nimport C\n",
    ])
    func found(_ test: String) -> [String] {
      let table = [ModuleRule("A", ["B"], system: ["Glibc"], tests: [test])]
      return Check.deadArrows(files, table: table, unsettled: []).map(\.message)
    }
    #expect(found("C").isEmpty)
    #expect(found("D") == ["tests of A do not import D: take it from `tests:`"])
    #expect(found("B") == ["tests of A have B from their room: take it from `tests:`"])
  }

  @Test func excludedFilesAreThoseThatAreNotSwifts() {
    let table = [ModuleRule("A", otherFiles: ["a.py", "data/b.txt"])]
    let paths = ["Sources/A/A.swift", "Sources/A/a.py", "Sources/A/data/b.txt", "Sources/B/c.py"]
    #expect(Check.excludes(paths: paths, table: table).isEmpty)
    let others = ["Sources/A/A.swift", "Sources/A/a.py", "Sources/A/c.txt"]
    #expect(
      Check.excludes(paths: others, table: table).map(\.message) == [
        "A excludes data/b.txt, which is not there or is Swift", "A does not exclude c.txt",
      ])
  }
}

@Suite struct PublicTests {
  /// What the rule says of room A's one file, where room B and a test have these words.
  private func messages(_ text: String, elsewhere: String = "") -> [String] {
    let files = tree([
      "Sources/A/A.swift": text, "Sources/B/B.swift": elsewhere, "Tests/A/A.swift": "tested()", "a.md": "told",
    ])
    let findings = Check.unusedPublics(
      files, table: [ModuleRule("A"), ModuleRule("B")], exceptions: ["hash"], unsettled: [])
    return findings.map(\.message)
  }

  /// The names that it says need not be public.
  private func found(_ text: String, elsewhere: String = "") -> [String] {
    messages(text + "\nlone Lone told", elsewhere: elsewhere).filter { $0.hasPrefix("nobody outside") }
      .map { String($0.split(separator: " ")[4].dropLast()) }
  }

  @Test func whatStandsOnceInTheTreeIsDead() {
    #expect(messages("func lone() {}") == ["nobody names lone: delete it"])
    #expect(messages("public let lone = 1 // lone") == ["nobody names lone: delete it"])
    #expect(messages("func lone() {}", elsewhere: "lone()") == [])
    #expect(messages("func hash() {}") == [])
  }

  @Test(arguments: [
    ("public func lone() {}", "lone"), ("public static let lone = 1", "lone"),
    ("public private(set) var lone: Int { 1 }", "lone"), ("public final class Lone {}", "Lone"),
    ("public class func lone() {}", "lone"), ("public nonisolated func lone() { lone() }", "lone"),
    ("public struct Lone {}\nfunc a(_: Lone) {}", "Lone"), ("public func told() {}", "told"),
    ("public func lone() {} // B calls lone", "lone"),
  ])
  func whatNobodyNamesIsFound(_ text: String, _ name: String) {
    #expect(found(text) == [name])
    #expect(found(text, elsewhere: name).isEmpty)
    #expect(found(text, elsewhere: "\"\(name)\" // \(name)") == [name])
  }

  @Test(arguments: [
    "func lone() {}", "public init() {}", "public subscript(a: Int) -> Int { a }", "public func tested() {}",
    "public func hash() {}", "public static func == (a: A, b: A) -> Bool { true }",
    // What callers see without a word: types of what they use, a witness, a parameter's default.
    "public struct Seen {}\npublic func tested(\n  a: Int\n)\n  -> Seen { a }",
    "public struct Seen {}\npublic init(_ seen: [Seen]) {}", "public enum Seen {}\nenum E {\n  case a(Int, Seen)\n}",
    "public struct Seen {}\npublic protocol tested { func b() -> Seen }",
    "protocol P { func witness() }\npublic func witness() {}",
    "public static let least = 1\npublic init(a: Int = Self.least) {}",
    "public let least = 1\npublic func tested(a: Int = least) {}",
  ])
  func whatMustBePublicPasses(_ text: String) {
    #expect(found(text) == [])
  }
}

@Suite struct FolderTests {
  @Test func aFileThatNobodyNamesIsFound() {
    let files = tree([
      "Tools/run": "#!/usr/bin/env python3\nimport sys, used\nfrom other import a\nopen('data')", "Tools/used.py": "",
      "Tools/other.py": "lone.py is other.py", "Tools/README.md": "`Tools/run`, `Tools/list.txt`",
      "Tools/lone.py": "lone.py",
    ])
    let paths = files.map(\.path) + ["Tools/list.txt", "Tools/data/a.zip", "Tools/rest/a.bin"]
    // A file's own name in itself is no use, nor is a word that is not imported.
    #expect(
      Check.unusedFiles(files.filter { $0.path != "Tools/other.py" }, paths: paths).map(\.path).sorted() == [
        "Tools/lone.py", "Tools/rest/a.bin",
      ])
    #expect(Check.unusedFiles(files, paths: paths).map(\.path) == ["Tools/rest/a.bin"])
  }

  @Test func aFolderWithoutASignIsFound() {
    let paths = ["README.md", "Sources/Low/Room/A.swift", "Sources/Low/Room/deep/a.c", "Tests/Low/A.swift", ".ci/run"]
    func found(_ readme: String, _ more: KeyValuePairs<String, String> = [:]) -> [String] {
      let readmes = tree(["README.md": readme]) + tree(more)
      return Check.signs(readmes, paths: paths, table: [ModuleRule("Room", folder: "Sources/Low/Room")]).map(\.path)
    }
    #expect(found("`Sources/` `Tests/` and `Sources/Low/Room`").isEmpty)
    #expect(found("Sources, `Tests`", ["Sources/README.md": "`Low`"]) == ["Sources/Low/Room"])
    #expect(found("`Tests` and Sources: Low Room") == ["Sources", "Sources/Low", "Sources/Low/Room"])
  }
}

@Suite struct TableTests {
  private func found(_ path: String, _ text: String) -> [String] {
    let owner = "let a = ServiceTable(\n  \"marquee.a\", \"\", \"\")\nlet b = \"SELECT * FROM marquee.a\""
    return Check.tables([SourceFile(path: "Sources/A/Store.swift", text: owner), SourceFile(path: path, text: text)])
      .map(\.message)
  }

  @Test(arguments: [
    #""SELECT b FROM marquee.a WHERE c = ?""#, #""UPDATE marquee.a SET b = ?""#, #"let table = "marquee.a""#,
    "\"INSERT INTO\"\n  + \" marquee.a (b) VALUES (?)\"",
  ])
  func onlyItsAccessorNamesATable(text: String) {
    #expect(found("Sources/A/Other.swift", text) == ["use marquee.a through Sources/A/Store.swift"])
    #expect(found("Sources/B/Store.swift", text).count == 1)
    #expect(found("Sources/A/Store+More.swift", text).isEmpty && found("Tests/A/Other.swift", text).isEmpty)
  }

  @Test func aTableIsDeclaredOnce() {
    #expect(
      found("Sources/B/B.swift", #"ServiceTable("marquee.a", "", "")"#) == [
        "Sources/A/Store.swift declares marquee.a too"
      ])
    #expect(found("Sources/B/B.swift", #""DELETE FROM marquee.\(name)""#) == ["no ServiceTable declares marquee."])
  }

  @Test func proseAndFileNamesAreNotCQL() {
    #expect(found("Sources/B/B.swift", "// FROM marquee.a\n\"It is stored in marquee.a.\" + \"marquee.yaml\"").isEmpty)
  }
}

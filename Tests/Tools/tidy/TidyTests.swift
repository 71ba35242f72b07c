// Each rule of tidy on text that must pass and text that must not: a rule that finds nothing proves nothing.

import Foundation
import Testing

@testable import tidy

private func file(_ text: String, at path: String = "Sources/Store/Model/Ring/Token.swift") -> SourceFile {
  SourceFile(path: path, text: text)
}

private func messages(_ findings: [Finding]) -> [String] { findings.map { "\($0.line): \($0.message)" } }

@Suite struct ScannerTests {
  @Test func commentsAndStringsAreNoCode() {
    let source = file(
      ##"""
      let a = "try! \(b!) \"x!" // c!
      /* d! /* e! */ f! */ let g = #"h! \(i!) \#(j!)"#
      """##)
    let code = String(decoding: source.code, as: UTF8.self)
    for kept in ["let a", "b!", "let g", "j!"] { #expect(code.contains(kept)) }
    for gone in ["try!", "x!", "c!", "d!", "e!", "f!", "h!", "i!"] { #expect(!code.contains(gone)) }
    #expect(String(decoding: source.comments, as: UTF8.self).contains("f!"))
  }

  @Test func multilineStringsEndWhereTheyEnd() {
    let source = file("let a = \"\"\"\n  x! \"y!\" \n  \"\"\"\nlet b = c!\n")
    #expect(messages(Check.bans(source)).count == 1)
    #expect(Check.bans(source).first?.line == 4)
  }

  @Test func linesAreCountedFromOne() {
    let source = file("a\nb\n\nc\n")
    #expect(source.lineCount == 4)
    #expect(source.line(at: 0) == 1)
    #expect(source.line(at: 5) == 4)
    #expect(source.text(ofLine: 3) == "c")
  }
}

/// The project's own.
private let importTable = ModuleRule.table(
  inPackage: (try? String(contentsOfFile: "Package.swift", encoding: .utf8)) ?? "")

@Suite struct ImportTests {
  private func imports(_ file: SourceFile) -> [Finding] { Check.imports(file, table: importTable) }

  @Test func anArrowOutsideTheTableIsFound() {
    let source = file("// x\nimport Base\nimport Storage\n@testable import Glibc\n")
    #expect(
      messages(imports(source)) == [
        "3: Ring imports Storage: not among its imports in Package.swift",
        "4: Ring imports Glibc: not among its system modules",
      ])
  }

  @Test func importsInProseAndOtherWordsAreNoArrows() {
    #expect(imports(file("// import Storage\nlet important = \"import Storage\"\n")).isEmpty)
  }

  @Test func kindsAndAccessLevelsAreSeenThrough() {
    let found = Check.importedModules(file("public import struct Storage.Key\nimport Base; let a = 1\n"))
    #expect(found.map(\.module) == ["Storage", "Base"])
  }

  @Test func testsAndClusterMayImportAnyRoomThatExists() {
    #expect(imports(file("import Storage\nimport Testing\n", at: "Tests/Store/Model/Ring/A.swift")).isEmpty)
    #expect(!imports(file("import Storag\n", at: "Tests/Store/Model/Ring/A.swift")).isEmpty)
    #expect(!imports(file("import Loop\n", at: "Cluster/Simulation/Simulator/A.swift")).isEmpty)
  }

  @Test func aRoomAmongTheTestsIsHeldToItsRowAndForTestsOnly() {
    let world = "Tests/TestWeb/A.swift"
    #expect(imports(file("import World\n", at: world)).isEmpty)
    #expect(!imports(file("import Storage\n", at: world)).isEmpty)
    #expect(imports(file("import TestWorld\n", at: "Tests/Services/Framework/Web/A.swift")).isEmpty)
    #expect(!imports(file("import TestWorld\n", at: "Sources/Services/Framework/Web/A.swift")).isEmpty)
  }

  @Test func aFolderThatIsNoRoomIsFound() {
    #expect(!imports(file("", at: "Sources/Attic/A.swift")).isEmpty)
  }

  @Test func theTableIsReadFromThePackage() {
    let table = ModuleRule.table(
      inPackage: """
        let modules: [Module] = [
          Module("Sources/Low/A", imports: ["B", "C"], system: ["Glibc"], tests: ["D"]),
          Module(
            "Cluster/b", name: "B", tests: nil, embedded: ["b.json"]),
        ]
        let other = Module("E")
        """)
    #expect(table.map(\.name) == ["A", "B"] && table.map(\.folder) == ["Sources/Low/A", "Cluster/b"])
    #expect(table.map(\.imports) == [["B", "C"], []] && table.map(\.system) == [["Glibc"], []])
    #expect(table.map(\.tests) == [["D"], nil] && table.map(\.otherFiles) == [[], ["b.json"]])
  }
}

@Suite struct BanTests {
  /// Code that must be refused in the folder named, and the rule that refuses it.
  static let refused: [(code: String, path: String, rule: String)] = [
    ("let a = try! b()", "Sources/Store/Model/Data/A.swift", "try!"),
    ("let a = b!", "Sources/Store/Model/Data/A.swift", "force unwrap"),
    ("let a = b[0]!.c", "Tests/Store/Model/Data/A.swift", "force unwrap"),
    ("var a: Int!", "Sources/Store/Model/Data/A.swift", "force unwrap"),
    ("let a = b as! C", "Cluster/Simulation/Simulator/A.swift", "as!"),
    ("print(a)", "Sources/Store/Model/Data/A.swift", "print"),
    ("print(a)", "Sources/marquee/A.swift", "unescaped output"),
    ("Task { await a() }", "Sources/Node/A.swift", "a task of Dispatch's pool"),
    ("Task.detached { }", "Sources/Services/Framework/Web/A.swift", "a task of Dispatch's pool"),
    ("async let a = b()", "Sources/Services/Framework/Web/A.swift", "async let"),
    ("@concurrent func a() {}", "Sources/Services/Framework/Web/A.swift", "@concurrent"),
    ("try await Task.sleep(for: a)", "Tests/Services/Framework/Web/A.swift", "a sleep"),
    ("let a = Int.random(in: b)", "Sources/Store/Model/Data/A.swift", "system randomness"),
    ("let a = b.shuffled()", "Cluster/Simulation/Simulator/A.swift", "system randomness"),
    ("let a = ContinuousClock.now", "Sources/Node/A.swift", "the wall clock"),
    ("@Test(.timeLimit(.minutes(1))) func a() {}", "Tests/Node/A.swift", "a test's time limit"),
    (
      "final class A: @unchecked Sendable {}", "Sources/Store/Model/Data/A.swift",
      "an unchecked promise to the compiler"
    ),
    ("func a() async {}", "Sources/Store/Storage/A.swift", "async on the data path"),
    ("precondition(a)", "Sources/Store/Protocol/Frames/A.swift", "a trap in a decoder"),
    ("if a.saysSchemaIsMissing { return }", "Sources/Services/Content/Catalog/A.swift", "tolerating a missing table"),
    ("let a = RequestContext.current?.servedLevel", "Sources/Services/Content/Catalog/A.swift", "the quorum flag"),
    ("let a: any B", "Sources/Store/Model/Ring/A.swift", "an existential on a hot path"),
  ]

  @Test(arguments: refused) func isRefused(_ row: (code: String, path: String, rule: String)) {
    let found = Check.bans(file(row.code, at: row.path))
    #expect(found.contains { $0.message.hasPrefix(row.rule + ":") }, "\(row.code) in \(row.path)")
  }

  static let passed: [(code: String, path: String)] = [
    ("if a != b, !c { }", "Sources/Store/Model/Data/A.swift"),
    ("let a = try? b()", "Sources/Store/Model/Data/A.swift"),
    ("blueprint(a)", "Sources/Store/Model/Data/A.swift"),
    ("Console.line(a)", "Sources/marquee/A.swift"),
    ("let a = context.random()", "Sources/Store/Language/CQL/A.swift"),
    ("final class A: @unchecked Sendable {}", "Sources/Ground/Loop/A.swift"),
    ("func a() async {}", "Sources/Services/Framework/Web/A.swift"),
    ("precondition(a)", "Sources/Store/Storage/A.swift"),
    ("let a = Int.random(in: 0..<9, using: &b)", "Tools/fuzz/A.swift"),
    ("let a: any B", "Sources/Services/Framework/Web/A.swift"),
    ("case any = 0; a(.any)", "Sources/Store/Model/Ring/A.swift"),
    ("let isAsync = async_", "Sources/Store/Storage/A.swift"),
  ]

  @Test(arguments: passed) func isPassed(_ row: (code: String, path: String)) {
    #expect(messages(Check.bans(file(row.code, at: row.path))) == [], "\(row.code) in \(row.path)")
  }

  @Test func aDocstringSaysWhatTheThingIs() {
    #expect(Check.docstrings(file("/// Of a payload.\nvar a = 1\n"), unsettled: []).map(\.line) == [1])
    #expect(Check.docstrings(file("/// A payload's bytes.\n/// Of one.\nvar a = 1 // Of it\n"), unsettled: []).isEmpty)
    #expect(Check.docstrings(file("/// Often.\nvar a = \"/// Of\"\n"), unsettled: []).isEmpty)
    #expect(Check.docstrings(file("/// Of a payload.\n"), unsettled: ["Sources/Store/"]).isEmpty)
  }

  @Test func unfinishedWorkNamesItsIssue() {
    #expect(Check.unfinished(file("// TODO: later")).count == 1)
    #expect(Check.unfinished(file("// TODO(#12): later")).isEmpty)
    #expect(Check.unfinished(file("let TODO = 1")).isEmpty)
    #expect(Check.unfinished(file("FIXME", at: "README.md")).count == 1)
  }

  @Test func pathsOfOneMachineAreFound() {
    #expect(Check.privatePaths(file("cd /home/ada/marquee", at: "README.md")).count == 1)
    #expect(Check.privatePaths(file("cd \"/root/x\"", at: "Tools/demo")).count == 1)
    #expect(Check.privatePaths(file("GET /api/v1/home and $HOME/x, media/home/x, /usr/lib/x", at: "README.md")).isEmpty)
  }
}

@Suite struct LengthTests {
  private func function(_ name: String, lines: Int) -> String {
    "func \(name)() {\n" + String(repeating: "  a()\n", count: lines - 2) + "}\n"
  }

  @Test func functionsAreMeasuredFromNameToBrace() {
    let text = """
      protocol P { func a(); func b(c: () -> Void) -> Int
        init()
      }
      struct S {
        init(a: Int = { 1 }()) where A: B {
          x()
        }
        func long(
          a: Int
        ) throws
          -> Int
        { 1 }
      }
      """
    #expect(
      Check.functionSpans(file(text)) == [
        FunctionSpan(name: "init", line: 5, lines: 3), FunctionSpan(name: "long", line: 8, lines: 5),
      ])
  }

  @Test func aLongFunctionIsFoundAndAnAllowanceMayOnlyShrink() {
    let path = "Sources/Store/Model/Ring/Token.swift"
    let text = file(function("a", lines: 80))
    #expect(Check.lengths(file(function("a", lines: 70))).isEmpty)
    #expect(messages(Check.lengths(text)) == ["1: a has 80 lines, over 70: would two be clearer?"])
    #expect(Check.lengths(text, functions: ["\(path) a": 80]).isEmpty)
    #expect(Check.lengths(text, functions: ["\(path) a": 79]).count == 1)
    #expect(Check.lengths(file(function("a", lines: 70)), functions: ["\(path) a": 80]).count == 1)
  }

  @Test func aLongFileAndALongLineAreFound() {
    #expect(Check.lengths(file(String(repeating: "a\n", count: 800))).isEmpty)
    #expect(Check.lengths(file(String(repeating: "a\n", count: 801))).count == 1)
    #expect(Check.lengths(file(String(repeating: "é", count: 120))).isEmpty)
    #expect(Check.lengths(file(String(repeating: "é", count: 121))).count == 1)
  }
}

@Suite struct RoomTests {
  @Test func aRoomWithoutTestsIsFound() {
    let table = [ModuleRule("A"), ModuleRule("B"), ModuleRule("C", tests: nil)]
    let paths = ["Sources/A/A.swift", "Sources/B/B.swift", "Sources/C/C.swift", "Tests/A/ATests.swift"]
    #expect(messages(Check.rooms(paths: paths, table: table)) == ["1: the room has no Tests/B/"])
  }

  @Test func aFileBeginsWithItsIdea() {
    #expect(Check.header(file("import Base\n")).count == 1)
    #expect(Check.header(file("// Tokens.\nimport Base\n")).isEmpty)
  }

  @Test func aReadmeNamesOnlyWhatExists() {
    let text =
      "See `Sources/Store/Model/Ring/Token.swift`, `Ring/Token.swift`, `Tools/demo --check`, `bash .ci/run`,"
      + " `Ring/Gone.swift`, `Tools/gone`, `a/b`."
    let there: Set<String> = ["Sources/Store/Model/Ring/Token.swift", "Tools/demo", ".ci/run"]
    let found = Check.readmePaths(file(text, at: "Sources/README.md"), table: importTable) { there.contains($0) }
    #expect(messages(found).sorted() == ["1: Ring/Gone.swift does not exist", "1: Tools/gone does not exist"])
  }
}

@Suite struct SubjectTests {
  static let paths = [
    "Sources/Store/Model/Ring/Token.swift", "Tools/lint", "Package.swift", "Tests/Store/Model/Ring/A.swift",
  ]

  @Test(arguments: [
    "Ring: Say it", "Store, Ring: Say it", "Tools/lint: Say it", "Package: Say it", "Merge x", "Revert \"x\"", "",
  ])
  func beginsWithItsRoom(_ subject: String) {
    #expect(Check.subject(subject, paths: Self.paths).isEmpty)
  }

  @Test(arguments: [
    "Say it", "Attic: Say it", "Ring, Attic: Say it", "Ring", "Ring: " + String(repeating: "a", count: 67),
  ])
  func isRefused(_ subject: String) {
    #expect(Check.subject(subject, paths: Self.paths).count == 1)
  }
}

@Suite struct GateTests {
  private let levels = file("static let oldest = FeatureLevel(5)", at: "Sources/Ground/Base/FeatureLevel.swift")

  @Test func aGateOfTheLastReleaseIsFound() {
    let gates = file("case .a: (6, \"A\")\ncase .b: (5, \"B\")\n", at: "Sources/Ground/Base/FeatureGate.swift")
    let branch = file("if a < FeatureLevel(6) {}\n// FeatureLevel(3)\nif a < FeatureLevel(4) {}\n")
    #expect(Check.oldGates([levels, gates, branch]).map(\.line) == [2, 3])
  }

  @Test func theRuleNeedsTheLastReleasesLevel() {
    #expect(Check.oldGates([file("", at: levels.path)]).count == 1)
  }
}

@Suite struct SpeltRouteTests {
  private let service = file(
    "let list = Operation<A, B>(.get, \"/filters/{name}\")", at: "Sources/Services/Framework/Web/A.swift")

  @Test func aRoutesPathInACommandIsFound() {
    let command = file(
      #"""
      let a = client.url("/filters/\(name)")
      let b = "http://\(host)/filters"
      let c = folder + "/lock"  // "/filters"
      let d = "\(folder)/filters, or see /filters"
      """#, at: "Sources/Commands/Operate/A.swift")
    #expect(Check.speltRoutes([service, command]).map(\.line) == [1, 2])
  }
}

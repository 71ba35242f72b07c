// Many titles at once, a JSON object a line. They are written as they come, some side by side; a line that is wrong is
// named and left out. Sent again, the same titles are written again, and nothing is there twice.

import Base
import Sessions
import Titles
import Web
import World

public struct ImportReport: APIObject, Sendable {
  public struct RefusedLine: APIObject, Sendable {
    public static let blank = Self()
    public var line = 1
    public var why = ""

    public mutating func list(_ field: inout APIFields) {
      field("line", &line, "The line number, starting at 1.")
      field("why", &why)
    }
  }

  public static let blank = Self()
  static let maxProblems = 100

  public var importedCount = 0
  public var refusedCount = 0
  public var problems: [RefusedLine] = []

  mutating func refuse(_ line: Int, _ problem: Problem) {
    refusedCount += 1
    guard problems.count < Self.maxProblems else { return }
    // The title of a bad request, "The request is malformed", adds nothing to its detail.
    let text = problem.name == "request" ? problem.detail : problem.text
    problems.append(RefusedLine(line: line, why: (problem.pointer.map { "\($0): " } ?? "") + text))
  }

  public mutating func list(_ field: inout APIFields) {
    field("imported", &importedCount)
    field("refused", &refusedCount)
    field("problems", &problems, "The first \(Self.maxProblems) rejected lines.")
  }
}

/// One import. Loop-bound.
struct TitleImport {
  private struct Line {
    let number: Int
    let request: Result<TitleRequest, Problem>
  }

  /// Lines that are applied as one edit.
  private static let batchTitles = 256
  /// Lines that wait to be written; the one that passes it still comes in.
  private static let batchBytes = 1 << 20

  let edits: CatalogEdits
  let editor: String
  /// Whether a title loses the fields that its line lacks.
  let replaces: Bool
  let waitsForNodes: Bool
  let renames = EpisodeRenames()

  /// - Throws: where the body breaks off, or the store takes no more: the titles before that are there.
  func run(_ body: RequestBody) async throws -> ImportReport {
    var report = ImportReport()
    var lines: [Line] = []
    var rest: [UInt8] = []
    var number = 0
    var waitingBytes = 0
    func take(_ line: ArraySlice<UInt8>) {
      number += 1
      guard !line.allSatisfy({ $0 <= 0x20 }) else { return }
      lines.append(Line(number: number, request: Result { () throws(Problem) in try request(line) }))
      waitingBytes += line.count
    }
    while let piece = try await body.next() {
      var start = 0
      var searched = rest.count
      rest += piece
      while let end = rest[searched...].firstIndex(of: UInt8(ascii: "\n")) {
        take(rest[start..<end])
        start = end + 1
        searched = start
        guard lines.count >= Self.batchTitles || waitingBytes >= Self.batchBytes else { continue }
        try await write(lines[...], &report)
        lines = []
        waitingBytes = 0
      }
      rest.removeFirst(start)
      guard rest.count > TitleLimits.maxTextBytes else { continue }
      try await write(lines[...], &report)
      throw Problem.badRequest("Line \(number + 1) is longer than \(TitleLimits.maxTextBytes) bytes.")
    }
    take(rest[...])
    try await write(lines[...], &report)
    if waitsForNodes { await edits.version.waitForNodes() }
    return report
  }

  private func write(_ lines: ArraySlice<Line>, _ report: inout ImportReport) async throws {
    var waiting = lines
    while !waiting.isEmpty {
      var outcomes: [Problem?] = []
      try await edits.commit(by: editor) { outcomes = try await apply(waiting, to: $0) }
      for (line, problem) in zip(waiting, outcomes) {
        if let problem { report.refuse(line.number, problem) } else { report.importedCount += 1 }
      }
      waiting = waiting.dropFirst(outcomes.count)
    }
  }

  /// - Returns: for each of the first lines, why it was refused, or nil.
  private func apply(_ lines: ArraySlice<Line>, to transaction: CatalogTransaction) async throws -> [Problem?] {
    try await transaction.load(lines.compactMap { try? $0.request.get().id })
    var outcomes: [Problem?] = []
    for line in lines where !transaction.isFull {
      do {
        var request = try line.request.get()
        request.json = renames.applied(to: request.json)
        try await TitleEditor(transaction: transaction).apply(request)
        renames.note(request.json)
        outcomes.append(nil)
      } catch let problem as Problem {
        outcomes.append(problem)
      }
    }
    return outcomes
  }

  private func request(_ line: ArraySlice<UInt8>) throws(Problem) -> TitleRequest {
    let json: JSON
    // Editors on Windows begin a file with a byte order mark.
    let text = Array(line.dropFirst(line.starts(with: [0xEF, 0xBB, 0xBF]) ? 3 : 0))
    do { json = try JSON(parsing: text) } catch { throw .badRequest("The line is not JSON: \(error).") }
    return try TitleRequest(importing: json, replaces: replaces)
  }
}

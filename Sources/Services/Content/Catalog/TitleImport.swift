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

  private static let maxLineBytes = 1 << 20
  /// Titles that are written side by side.
  private static let batchTitles = 64
  /// Lines that wait to be written; the one that passes it still comes in.
  private static let batchBytes = 1 << 20

  let store: CatalogStore
  let editor: String
  let nowMilliseconds: Int64

  /// - Throws: where the body breaks off, or the store takes no more: the titles before that are there.
  func run(_ body: RequestBody) async throws -> ImportReport {
    var report = ImportReport()
    var titles: [TitleEdit] = []
    var rest: [UInt8] = []
    var number = 0
    var waitingBytes = 0
    func take(_ line: ArraySlice<UInt8>) async throws {
      number += 1
      guard !line.allSatisfy({ $0 <= 0x20 }) else { return }
      do {
        var edit = try Self.title(line)
        let title = edit.title
        if store.shelf.isDeleted(title.id) { throw Shelf.deleted }
        // Its episodes are held against the lines before it, too.
        if title.isSeries { try await write(&titles, &report) }
        try await store.check(title)
        if title.isSeries { edit.title.episodes += try await deletedEpisodes(missingFrom: title) }
        titles.append(edit)
      } catch let problem as Problem { report.refuse(number, problem) }
    }
    while let piece = try await body.next() {
      rest += piece
      var start = rest.startIndex
      while let end = rest[start...].firstIndex(of: UInt8(ascii: "\n")) {
        try await take(rest[start..<end])
        waitingBytes += end - start
        start = end + 1
        guard titles.count >= Self.batchTitles || waitingBytes >= Self.batchBytes else { continue }
        try await write(&titles, &report)
        waitingBytes = 0
      }
      rest.removeFirst(start)
      guard rest.count <= Self.maxLineBytes else {
        throw Problem.badRequest("Line \(number + 1) is longer than \(Self.maxLineBytes) bytes.")
      }
    }
    try await take(rest[...])
    try await write(&titles, &report)
    return report
  }

  private func write(_ titles: inout [TitleEdit], _ report: inout ImportReport) async throws {
    guard !titles.isEmpty else { return }
    // Where two lines are about one title the last counts.
    let last = Dictionary(titles.map { ($0.title.id, $0) }) { $1 }.values.sorted { $0.title.id < $1.title.id }
    let stored = try await store.completing(last.map { Title(id: $0.title.id, title: "") })
    try await store.put(zip(last, stored).map(merged), .imported, by: editor)
    report.importedCount += titles.count
    titles = []
  }

  /// An export leaves them out, but their deletion can still be undone.
  private func deletedEpisodes(missingFrom series: Title) async throws -> [Title.Episode] {
    try await store.title(series.id)?.episodes.filter { episode in
      store.shelf.isDeleted(episode.id)
        && !series.episodes.contains { $0.id == episode.id || $0.label == episode.label }
    } ?? []
  }

  /// A file of metadata must neither publish a title nor take its viewing from its licensor.
  private func merged(_ line: TitleEdit, _ stored: Title) -> Title {
    let slot = store.shelf[stored.id]
    let isNew = slot?.card == nil && store.shelf.isWhole && stored.publishedAtMilliseconds == nil
    var title = line.result(
      replacing: stored, isNew: isNew, seriesID: store.shelf.series(of: stored.id) ?? line.title.seriesID,
      now: nowMilliseconds)
    // All that are added on one day share a date, so that the order of a file does not decide New Releases.
    if isNew { title.publishedAtMilliseconds? -= nowMilliseconds % CivilTime.millisecondsPerDay }
    title.licensor = title.licensor ?? stored.licensor
    if title.otherLicensors.isEmpty { title.otherLicensors = stored.otherLicensors }
    if title.trailerID == nil, title.episode(stored.trailerID) == nil { title.trailerID = stored.trailerID }
    return title
  }

  private static func title(_ line: ArraySlice<UInt8>) throws(Problem) -> TitleEdit {
    let json: JSON
    // Editors on Windows begin a file with a byte order mark.
    let text = Array(line.dropFirst(line.starts(with: [0xEF, 0xBB, 0xBF]) ? 3 : 0))
    do { json = try JSON(parsing: text) } catch { throw .badRequest("The line is not JSON: \(error).") }
    return TitleEdit(title: try Title(importing: json), hasState: json["state"]?.string != nil)
  }
}

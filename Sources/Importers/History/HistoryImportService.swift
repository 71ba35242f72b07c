// Stores another service's viewings and ratings. They go into the history, the bookmarks and the thumbs, and so into
// the home page and the training. No play is counted, so they reach neither charts nor licensors' reports.

import Base
import Sessions
import Titles
import Viewers
import Web
import World

/// Loop-bound.
public final class HistoryImportService: Service {
  public static let importHistory = Operation<HistoryBatch, HistoryImportReport>(
    .post, "/viewing-history/imports", access: .operations, listener: .admin, name: "importHistory",
    summary: "Imports viewings and ratings from another service. It is safe to repeat.",
    command: ["history", "import"],
    query: [RouteField("dry_run", .boolean, isRequired: false, "Only checks the rows.")],
    answers: [(200, "What was imported, and the rows that were not.")], maxBodyBytes: 4 << 20,
    priority: .browsing)

  private static let accountsAtOnce = 8
  /// The names of the catalogue are kept so long for an import's further batches.
  private static let finderTime = Duration.seconds(60)

  private typealias Refusal = HistoryImportReport.Refusal

  private struct Entry: Sendable {
    let row: ImportedViewing
    let title: Result<TitleFinder.Found, Refusal>
  }

  private var finder: (names: TitleFinder, epoch: Int, usedAt: Instant)?
  private let session: AvailableSession
  private let epochs: ProfileEpochs
  private let shelf: Shelf
  private let world: World
  private let owner: (_ email: String) async throws -> UUID?

  /// - Parameter owner: finds the account that has an email address.
  public init(session: AvailableSession, shelf: Shelf, world: World, owner: @escaping (String) async throws -> UUID?) {
    self.session = session.needingQuorum
    self.shelf = shelf
    self.world = world
    self.owner = owner
    epochs = ProfileEpochs(session: session, entropy: world.entropy)
  }

  public var routes: [Route] {
    let route = Self.importHistory.route { [self] request, batch in
      try await add(batch.rows, isDryRun: request.query.optional("dry_run")?.boolean() ?? false)
    }
    return [route]
  }

  public var independentJobs: [BackgroundJob] {
    [
      BackgroundJob("release_title_names", every: Self.finderTime) { [self] _ in
        if let finder, world.clock.now - finder.usedAt >= Self.finderTime { world.workers.discard(self.finder.take()) }
      }
    ]
  }

  private func add(_ rows: [ImportedViewing], isDryRun: Bool) async throws -> HistoryImportReport {
    guard shelf.isWhole else { throw Shelf.notReady }
    let accounts = Dictionary(grouping: try await entries(for: rows), by: \.row.account).sorted { $0.key < $1.key }
    let parts = try await world.spawner.map(accounts, atOnce: Self.accountsAtOnce) { [self] account, entries in
      try await add(entries, of: account, isDryRun: isDryRun)
    }
    return HistoryImportReport(
      viewings: parts.reduce(0) { $0 + $1.viewings }, ratings: parts.reduce(0) { $0 + $1.ratings },
      refused: parts.flatMap(\.refused).sorted { $0.line < $1.line })
  }

  private func entries(for rows: [ImportedViewing]) async throws -> [Entry] {
    let known = finder?.epoch == shelf.epoch ? finder?.names : nil
    let (names, epoch, entries) = try await shelf.read(on: world.workers) { slots in
      let names = known ?? TitleFinder(slots)
      let entries = rows.map { row in
        Entry(row: row, title: Result { () throws(Refusal) in try names.find(row, in: slots) })
      }
      return (names, slots.epoch, entries)
    }
    if known == nil { world.workers.discard(finder.take()) }
    finder = (names, epoch, world.clock.now)
    return entries
  }

  private func add(_ entries: [Entry], of account: String, isDryRun: Bool) async throws -> HistoryImportReport {
    let userID = if let id = UUID(account) { id } else { try await owner(account) }
    var profiles: [(id: UUID, name: String)] = []
    if let userID {
      profiles = try await session.read(ProfileTable.profiles(of: userID)).map { (try $0.id, try $0.name ?? "") }
    }
    var report = HistoryImportReport()
    var viewings: [UUID: [Viewing]] = [:]
    var thumbs: [UUID: [String: Thumb]] = [:]
    for entry in entries {
      do throws(Refusal) {
        let profileID = try Self.profile(of: entry.row, among: profiles)
        let title = try entry.title.get()
        if let viewing = try viewing(entry.row, of: title) {
          viewings[profileID, default: []].append(viewing)
          report.viewings += 1
        }
        if let thumb = entry.row.thumb {
          thumbs[profileID, default: [:]][title.titleID] = thumb
          report.ratings += 1
        }
      } catch { report.refused.append(error) }
    }
    for id in profiles.map(\.id) where !isDryRun && (viewings[id] != nil || thumbs[id] != nil) {
      _ = try await session.execute(ViewingTable.add(earlier: viewings[id] ?? [], of: id))
      let series = Set(viewings[id, default: []].filter { $0.bookmark.episodeID != nil }.map(\.videoID))
      _ = try await session.execute(series.sorted().map { EpisodePositions.searchAgain(for: $0, of: id) })
      // As a timestamp it is in 1970: a later import replaces these, and any thumb that the viewer has given stands.
      _ = try await session.execute(
        Marks.set(thumbs[id] ?? [:], profileID: id), timestampMicroseconds: world.clock.wallMilliseconds)
      try await epochs.advance(id)
    }
    return report
  }

  private static func profile(of row: ImportedViewing, among profiles: [(id: UUID, name: String)]) throws(Refusal)
    -> UUID
  {
    guard !profiles.isEmpty else {
      throw Refusal(line: row.line, why: "No such account. Import the customers first.", value: row.account)
    }
    let named = profiles.filter { one in
      row.profile.map { UUID($0) == one.id || $0.lowercased() == one.name.lowercased() } ?? true
    }
    guard named.count == 1 else {
      let why =
        named.isEmpty
        ? "The account has no such profile. Create it, or ignore the column with --columns."
        : "The account has several profiles. Name one in a column profile."
      throw Refusal(
        line: row.line, why: why, value: [row.account, row.profile].compactMap(\.self).joined(separator: " "))
    }
    return named[0].id
  }

  private func viewing(_ row: ImportedViewing, of title: TitleFinder.Found) throws(Refusal) -> Viewing? {
    guard let time = row.watchedAtMilliseconds else { return nil }
    // Its timestamp would win over what the viewer does until then.
    guard time <= world.clock.wallMilliseconds else {
      throw Refusal(
        line: row.line, why: "The date is in the future. Times without a zone are read as UTC.",
        value: CivilTime.timestampText(milliseconds: time))
    }
    let isWhole = row.percent.map { Double($0) >= 100 * Title.finishedProgress } ?? (row.positionMilliseconds == nil)
    let isCompleted = row.isCompleted ?? isWhole
    let share = row.percent ?? (isCompleted ? 100 : 0)
    guard isCompleted || share == 0 || row.positionMilliseconds != nil || title.durationMilliseconds != nil else {
      throw Refusal(
        line: row.line, why: "A percentage needs the title's duration. Encode the title or set it, and import again.",
        value: title.episodeID ?? title.titleID)
    }
    let position = row.positionMilliseconds ?? (title.durationMilliseconds ?? 0) * share / 100
    return Viewing(
      videoID: title.titleID,
      bookmark: Bookmark(episodeID: title.episodeID, positionMilliseconds: position, isCompleted: isCompleted),
      atMilliseconds: time)
  }
}

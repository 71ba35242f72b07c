// What a restore from a snapshot reads and creates. Making the plan changes nothing, and refuses what cannot work.

import Base
import Data
import Metadata
import Peers
import Restoring
import Ring
import Web

struct SnapshotRestorePlan {
  /// One node's snapshot.
  struct Source {
    let member: Member
    let name: String
    let isAutomatic: Bool
    let part: SnapshotTable
    /// The ranges for which it is read.
    var tokens: TokenSet
    /// Nil if the node has not listed it.
    var takenSeconds: Int64?
  }

  struct Merge {
    let copy: TableCopy
    let notes: [String]
  }

  /// Parts that were taken up to so many seconds apart belong together, as far as `gc_grace_seconds` allows.
  private static let spreadSeconds: ClosedRange<Int64> = 5...3600

  let request: SnapshotRestoreRequest
  private(set) var sources: [Source]
  /// The newest definition among the sources.
  let original: SnapshotTable
  /// For each of the other nodes, why it is no source.
  private(set) var warnings: [String]

  var keyspace: String { request.newKeyspace ?? request.keyspace }
  var table: String { request.newTable ?? request.table }
  var destination: TableName { TableName(keyspace: keyspace, table: table) }
  /// The new table's comment until it is complete. The same restore may go on with such a table.
  var unfinishedComment: String {
    let source = original.table
    return "\(SchemaScript.unfinished) of \(source.qualifiedName) (\(source.incarnation)) from snapshot \(request.name)"
  }

  /// A snapshot's name can be used again, so an earlier attempt may have written other rows.
  var source: RestoreSource {
    RestoreSource(original.table, of: original.keyspace, mark: unfinishedComment, isResumable: false)
  }

  init(_ request: SnapshotRestoreRequest, calls: SnapshotCalls) async throws(Problem) {
    self.request = request
    var query = SnapshotQuery(name: request.name, keyspace: request.keyspace, table: request.table)
    var answers = await calls.find(query)
    guard let newest = Self.sources(in: answers).max(by: { $0.part.definition.epoch < $1.part.definition.epoch }) else {
      throw Self.absence(of: request, answers)
    }
    let incarnation = newest.part.table.incarnation
    if newest.isAutomatic {
      // A node that was down has taken its snapshot later, and perhaps under another name.
      query.incarnation = incarnation
      answers = await calls.find(query)
    }
    let sources = Self.sources(in: answers).filter { $0.part.table.incarnation == incarnation }
    self.sources = sources
    original = newest.part
    warnings = answers.filter { answer in !sources.contains { $0.member.hostID == answer.member.hostID } }.map(
      Self.text)
    await findTimes(calls)
    if !newest.isAutomatic { setAsideEarlierParts() }
  }

  private mutating func findTimes(_ calls: SnapshotCalls) async {
    for answer in await calls.manage(.list, isLocal: false) {
      guard let index = sources.firstIndex(where: { $0.member.hostID == answer.member.hostID }) else { continue }
      let part = (try? answer.result.get())?.list.snapshots.first { $0.name == sources[index].name }
      sources[index].takenSeconds = part?.createdMilliseconds.map { $0 / 1000 }
    }
  }

  /// A node that was down for `snapshot clear` keeps its part when the name is used again. That part may have rows
  /// whose tombstones have been purged since, so it is read only for ranges that no newer part has.
  private mutating func setAsideEarlierParts() {
    guard let newest = sources.compactMap(\.takenSeconds).max() else { return }
    let grace = Int64(original.table.options.gcGraceSeconds)
    let limit = min(max(grace, Self.spreadSeconds.lowerBound), Self.spreadSeconds.upperBound)
    func age(_ source: Source) -> Int64 { newest - (source.takenSeconds ?? newest) }
    let covered = TokenSet(sources.filter { age($0) <= limit }.flatMap(\.tokens.ranges))
    for (index, source) in sources.enumerated() where age(source) > limit {
      sources[index].tokens = source.tokens.subtracting(covered)
      let use = sources[index].tokens.isEmpty ? "is not used" : "is used only for ranges that they lack"
      warnings.append("\(source.member.address): its part is \(age(source)) seconds older than the others, and \(use)")
    }
  }

  /// - Throws: if the restore would escape erasures, or touch an existing table or lose ranges without permission.
  func check(in schema: Schema, personal: PersonalTables) throws(Problem) {
    if keyspace != request.keyspace, schema.keyspaces[keyspace] == nil {
      throw Problem(404, "unknown-keyspace", "Unknown keyspace \(keyspace)", "Create it first, or name another one.")
    }
    let source = personal.original(of: original.table)
    if let source, personal.original(keyspace: keyspace, name: table)?.qualifiedName != source.qualifiedName {
      throw .badRequest("\(source.copyNamingRule).", pointer: "/new_table")
    }
    if request.merges != true, existingTable(in: schema) != nil {
      let merging = destination == TableName(original.table) ? ", or add the old rows to it with --merge" : ""
      throw Problem(
        409, "table-exists", "Table \(keyspace).\(table) exists",
        "A restore overwrites nothing. Give a new name with --as\(merging).")
    }
    let missing = TokenSet.all.subtracting(TokenSet(sources.flatMap(\.tokens.ranges)))
    guard missing.isEmpty || request.allowsPartial else {
      throw Problem(409, "incomplete-snapshot", "The snapshot is incomplete", Self.text(of: missing, warnings))
    }
  }

  /// Unless this restore has left it unfinished.
  private func existingTable(in schema: Schema) -> Table? {
    schema.table(destination).flatMap { $0.options.comment == unfinishedComment ? nil : $0 }
  }

  /// Nil if the restore makes a new table.
  func merge(in schema: Schema, nowSeconds: Int64) throws(RestoreRefusal) -> Merge? {
    guard request.merges == true else { return nil }
    try MergeCheck.check(source: TableName(original.table), destination: destination)
    guard let existing = existingTable(in: schema) else { return nil }
    let check = MergeCheck(try TableCopy(of: original.table, into: existing, in: schema))
    let oldest = sources.filter { !$0.tokens.isEmpty }.compactMap(\.takenSeconds).min() ?? 0
    return Merge(copy: check.copy, notes: try check.notes(from: "snapshot", ageSeconds: nowSeconds - oldest))
  }

  static func text(of missing: TokenSet, _ warnings: [String]) -> String {
    let reasons = warnings.isEmpty ? "" : " (\(warnings.joined(separator: "; ")))"
    return
      "About \(max(1, Int(missing.percent.rounded())))% of the token ranges are in no reachable snapshot\(reasons)."
      + " Start the nodes that are down, or restore the rest with --allow-partial."
  }

  private static func sources(in answers: [SnapshotCalls.Answer<SnapshotMatch>]) -> [Source] {
    answers.compactMap { answer in
      guard case .success(.found(let name, let isAutomatic, let part)) = answer.result else { return nil }
      return Source(member: answer.member, name: name, isAutomatic: isAutomatic, part: part, tokens: part.tokens)
    }
  }

  private static func text(of answer: SnapshotCalls.Answer<SnapshotMatch>) -> String {
    let why =
      switch answer.result {
      case .failure(let failure): failure.snapshotText
      case .success(.noSnapshot): "it has no such snapshot"
      case .success(.noTable): "its snapshot does not have the table"
      case .success(.found): "its snapshot has an earlier table of that name"
      }
    return "\(answer.member.address): \(why)"
  }

  private static func absence(
    of request: SnapshotRestoreRequest, _ answers: [SnapshotCalls.Answer<SnapshotMatch>]
  ) -> Problem {
    if answers.contains(where: { if case .success(.noTable) = $0.result { true } else { false } }) {
      return Problem(
        404, "unknown-table", "Snapshot \(request.name) has no table \(request.keyspace).\(request.table)",
        "See its tables with marquee snapshot list \(request.name).")
    }
    let failed = answers.filter { if case .failure = $0.result { true } else { false } }
    guard !failed.isEmpty else { return .unknownSnapshot(request.name) }
    return Problem(
      409, "incomplete-snapshot", "No node can read snapshot \(request.name)",
      "\(failed.map(text).joined(separator: "; ")). Check it with marquee snapshot list.")
  }
}

extension Problem {
  static func unknownSnapshot(_ name: String) -> Problem {
    Problem(404, "unknown-snapshot", "Unknown snapshot \(name)", "See the names with marquee snapshot list.")
  }
}

// `nodetool snapshot`, `listsnapshots` and `clearsnapshot`. As in Cassandra, they act only on the node that is asked.

import Base
import CLI
import Connect
import Data
import LocalSystem
import Node
import Operate
import Web
import World

extension NodetoolVerb {
  private static let tag = NodetoolOption("-t --tag", value: "NAME", "The snapshot's name.")
  private static let oneTable = NodetoolOption("-cf --column-family --table", value: "TABLE", "Only this table.")
  private static let tableList = NodetoolOption(
    "-kt --kt-list -kc --kc.list", value: "KEYSPACE.TABLE,...", "Only these tables.")
  private static let skipFlush = NodetoolOption("-sf --skip-flush", "Accepted, but unflushed writes are included.")
  private static let timeToLive = NodetoolOption("--ttl", value: "DURATION", "Removes it after this time, such as 12h.")
  private static let withoutExpiry = NodetoolOption("-nt --no-ttl", "Leaves out the snapshots that expire.")
  private static let allSnapshots = NodetoolOption("--all", "Removes all snapshots.")
  private static let olderThan = NodetoolOption("--older-than", value: "DURATION", "With --all: only older snapshots.")
  private static let local: [String: String?] = ["local": "true"]

  static var snapshotVerbs: [NodetoolVerb] {
    [
      NodetoolVerb(
        name: "snapshot", summary: "Takes a snapshot on the node.", positions: "[KEYSPACE...]", wordCount: 0...Int.max,
        options: [tag, oneTable, tableList, timeToLive, skipFlush], run: takeSnapshot),
      NodetoolVerb(
        name: "listsnapshots", summary: "Lists the node's snapshots.",
        options: [withoutExpiry, .ignored("-e --ephemeral")], run: listSnapshots),
      NodetoolVerb(
        name: "clearsnapshot", summary: "Removes snapshots from the node.", positions: "[KEYSPACE...]",
        wordCount: 0...Int.max,
        options: [tag, allSnapshots, olderThan, .unsupported("--older-than-timestamp", "Use --older-than.")],
        run: clearSnapshots),
    ]
  }

  private static func takeSnapshot(_ invocation: NodetoolInvocation) throws -> [String] {
    let lifetime = try seconds(timeToLive, in: invocation)
    let names = try snapshotNames(invocation)
    let target = try NodetoolTarget(invocation)
    let selections = try names.flatMap(target.selections)
    guard names.isEmpty || !selections.isEmpty else {
      throw UsageFailure(message: "These system keyspaces store no rows. A snapshot includes its tables' definitions.")
    }
    var body = SnapshotRequest.blank
    body.name = invocation.text(tag)
    body.tables = selections
    body.timeToLiveSeconds = lifetime
    body.isLocal = true
    let taken = try SnapshotRoutes.take.call(input: body).send("the snapshot", target.arguments).value
    let name = taken.snapshots.first?.name ?? "?"
    let subject = invocation.text(tableList) ?? keyspaceList(invocation)
    let options = "skipFlush=\(invocation.has(skipFlush))" + (invocation.text(timeToLive).map { ", ttl=\($0)" } ?? "")
    return [
      "Requested creating snapshot(s) for [\(subject)] with snapshot name [\(name)] and options {\(options)}",
      "Snapshot directory: \(name)",
    ]
  }

  /// Each is a keyspace, or a keyspace and a table. None means all tables.
  private static func snapshotNames(_ invocation: NodetoolInvocation) throws(UsageFailure) -> [[String]] {
    if let list = invocation.text(tableList) {
      let names = list.split(separator: ",").map { $0.split(separator: ".").map(String.init) }
      guard invocation.words.isEmpty, !invocation.has(oneTable), !names.isEmpty, names.allSatisfy({ $0.count == 2 })
      else { throw UsageFailure(message: "-kt takes KEYSPACE.TABLE,... and no other keyspace or table.") }
      return names
    }
    guard let table = invocation.text(oneTable) else { return invocation.words.map { [$0] } }
    guard invocation.words.count == 1 else { throw UsageFailure(message: "-cf requires exactly one keyspace.") }
    return [invocation.words + [table]]
  }

  private static func listSnapshots(_ invocation: NodetoolInvocation) throws -> [String] {
    let list = try NodetoolTarget(invocation).read(SnapshotRoutes.list.call(query: local), "the snapshots")
    let shown = list.snapshots.filter { !invocation.has(withoutExpiry) || $0.expiresMilliseconds == nil }
    guard !shown.isEmpty else { return ["Snapshot Details: ", "There are no snapshots"] }
    let heads = [
      "Snapshot name", "Keyspace name", "Column family name", "True size", "Size on disk", "Creation time",
      "Expiration time",
    ]
    return ["Snapshot Details: "] + NodetoolFormat.table([heads] + shown.flatMap(rows))
      + ["", "Total TrueDiskSpaceUsed: \(NodetoolFormat.size(list.exclusiveBytes))", ""]
  }

  private static func rows(of snapshot: SnapshotInfo) -> [[String]] {
    let time = { (milliseconds: Int64) in CivilTime.timestampText(milliseconds: milliseconds, separator: "T") }
    let times = [snapshot.createdMilliseconds.map(time) ?? "?", snapshot.expiresMilliseconds.map(time) ?? ""]
    // Tables share their files, so it is not known how much of the space each one takes.
    let trueSize = NodetoolFormat.size(snapshot.tables.count > 1 ? nil : snapshot.exclusiveBytes)
    guard !snapshot.tables.isEmpty else { return [[snapshot.name, "?", "?", trueSize, "?"] + times] }
    return snapshot.tables.map { table in
      let size = NodetoolFormat.size(table.sizeBytes)
      return [snapshot.name, table.keyspace, table.table, trueSize, size] + times
    }
  }

  private static func clearSnapshots(_ invocation: NodetoolInvocation) throws -> [String] {
    let name = invocation.text(tag)
    let age = try seconds(olderThan, in: invocation)
    guard invocation.has(allSnapshots) == (name == nil), name == nil || age == nil else {
      throw UsageFailure(message: "Specify either -t NAME, or --all with an optional --older-than.")
    }
    let target = try NodetoolTarget(invocation)
    let list = try target.read(SnapshotRoutes.list.call(query: local), "the snapshots")
    var chosen = list.snapshots.filter { name == nil || $0.name == name }
    if let age {
      let now = try RealLoop.run { $0.clock.wallSeconds }
      chosen = chosen.filter { ($0.createdMilliseconds ?? .max) / 1000 < now - age }
    }
    for snapshot in try snapshots(chosen, within: Set(invocation.words)) {
      try SnapshotRoutes.clear.call(snapshot.name, query: local).send("the snapshot's removal", target.arguments)
    }
    let which = name.map { "snapshot name [\($0)]" } ?? "[all snapshots]"
    let limit = age.map { " older than \($0) seconds." } ?? ""
    return ["Requested clearing snapshot(s) for [\(keyspaceList(invocation))] with \(which)\(limit)"]
  }

  /// Those that have tables of these keyspaces; all if no keyspace is named.
  /// - Throws: if one also has other keyspaces, since a snapshot cannot be removed in part.
  private static func snapshots(_ all: [SnapshotInfo], within keyspaces: Set<String>) throws -> [SnapshotInfo] {
    guard !keyspaces.isEmpty else { return all }
    let affected = all.filter { $0.tables.contains { keyspaces.contains($0.keyspace) } }
    if let wider = affected.first(where: { !keyspaces.isSuperset(of: $0.tables.map(\.keyspace)) }) {
      throw CommandFailure(
        "snapshot \(wider.name) also has other keyspaces, and can only be removed as a whole: nodetool clearsnapshot -t"
          + " \(wider.name)")
    }
    return affected
  }

  private static func keyspaceList(_ invocation: NodetoolInvocation) -> String {
    invocation.words.isEmpty ? "all keyspaces" : invocation.words.joined(separator: ", ")
  }

  private static func seconds(_ option: NodetoolOption, in invocation: NodetoolInvocation) throws(UsageFailure)
    -> Int64?
  {
    guard let text = invocation.text(option) else { return nil }
    return try Command.seconds(in: text, option: option.names[0])
  }
}

// Creates the source's keyspaces, types, tables, indexes and views on the target, and names what it leaves out.

import Base
import Client
import Data
import Frames
import Ring

/// How many copies a keyspace gets here: as many as there, in the datacenters that are here.
struct CopiedReplication: Equatable {
  /// The value of `replication`.
  var text: String
  /// What became of it, where it could not stay.
  var note: String?

  /// - Parameters:
  ///   - options: as the source has them, `class` among them.
  ///   - nodes: how many are here, by datacenter.
  init(_ options: [String: String], nodes: [String: Int]) {
    let factors = options.filter { $0.key != "class" }.compactMapValues { Int($0.prefix { $0 != "/" }) }
    let isSimple = options["class"]?.hasSuffix("SimpleStrategy") ?? true
    let most = factors.values.max() ?? 1
    if isSimple {
      let kept = min(most, nodes.values.reduce(0, +))
      text = "{'class': 'SimpleStrategy', 'replication_factor': \(max(1, kept))}"
      note = kept < most ? "replication factor reduced from \(most) to \(kept): the target has too few nodes" : nil
      return
    }
    // Datacenters have names of their own on each side; only one that is on both is the same.
    let kept = nodes.map { name, count in (name: name, factor: max(1, min(count, factors[name] ?? most))) }
      .sorted { $0.name < $1.name }
    let parts = kept.map { "\(CQLName.literal($0.name)): \($0.factor)" }
    text = "{'class': 'NetworkTopologyStrategy', \(parts.joined(separator: ", "))}"
    let isKept = kept.allSatisfy { factors[$0.name] == $0.factor } && kept.count == factors.count
    note = isKept ? nil : "replicas on the target: \(kept.map { "\($0.factor) in \($0.name)" }.joined(separator: ", "))"
  }
}

struct SchemaMover {
  private static let once = QueryParameters(consistency: Consistency.one.rawValue)

  let there: CQLSession
  let here: CQLSession
  /// Nothing is made: what is not here is named.
  let isOnlyCompared: Bool
  /// What a person should know of it, in sentences.
  private(set) var notes: [String] = []

  init(there: CQLSession, here: CQLSession, isOnlyCompared: Bool) {
    self.there = there
    self.here = here
    self.isOnlyCompared = isOnlyCompared
  }

  /// - Parameter wanted: names of keyspaces; empty for all that are no system's.
  /// - Returns: the tables that can be copied.
  mutating func move(_ wanted: [String]) async throws(MigrationFailure) -> [MovedTable] {
    do throws(SessionFailure) {
      try await checkPartitioner()
      let nodes = try await nodes()
      var tables: [MovedTable] = []
      for keyspace in try await keyspaces(wanted) {
        let replication = CopiedReplication(keyspace.replication, nodes: nodes)
        let isNew = try await make(
          "CREATE KEYSPACE \(CQLName.quoted(keyspace.name)) WITH replication = \(replication.text)"
            + " AND durable_writes = \(keyspace.isDurable)")
        if isNew == nil, let note = replication.note { notes.append("keyspace \(keyspace.name): \(note)") }
        if case .refused(let reason)? = isNew {
          notes.append("keyspace \(keyspace.name) is skipped: \(reason)")
          continue
        }
        tables += try await moveTables(keyspace.name)
      }
      return tables
    } catch { throw MigrationFailure(error) }
  }

  private func checkPartitioner() async throws(SessionFailure) {
    let rows = try await there.rows("SELECT partitioner FROM system.local", Self.once)
    let name = rows.first?.first?.flatMap(Values.text) ?? ""
    guard name.hasSuffix("Murmur3Partitioner") else {
      throw .refused(
        there.endpoint,
        ErrorMessage(.invalid, "its partitioner is \(name); only clusters with Murmur3Partitioner can be copied"))
    }
  }

  /// How many there are here, by datacenter.
  private func nodes() async throws(SessionFailure) -> [String: Int] {
    let rows =
      try await here.rows("SELECT data_center FROM system.local", Self.once)
      + here.rows("SELECT data_center FROM system.peers", Self.once)
    return Dictionary(grouping: rows.compactMap { $0.first?.flatMap(Values.text) }) { $0 }.mapValues(\.count)
  }

  // MARK: - Keyspaces

  private struct SourceKeyspace {
    var name: String
    var replication: [String: String]
    var isDurable: Bool
  }

  private func keyspaces(_ wanted: [String]) async throws(SessionFailure) -> [SourceKeyspace] {
    let rows = try await there.rows(
      "SELECT keyspace_name, replication, durable_writes FROM system_schema.keyspaces", Self.once)
    let all = rows.compactMap { row -> SourceKeyspace? in
      guard row.count == 3, let name = row[0].flatMap(Values.text), let options = row[1],
        let parts = try? Values.elements(options, perElement: 2).map({ Values.text($0 ?? []) ?? "" })
      else { return nil }
      let pairs = stride(from: 0, to: parts.count, by: 2).map { (parts[$0], parts[$0 + 1]) }
      return SourceKeyspace(
        name: name, replication: Dictionary(pairs) { first, _ in first },
        isDurable: row[2].flatMap(Values.boolean) ?? true)
    }.sorted { $0.name < $1.name }
    if wanted.isEmpty { return all.filter { $0.name != "system" && !$0.name.hasPrefix("system_") } }
    for name in wanted where !all.contains(where: { $0.name == name }) {
      let names = all.map(\.name).joined(separator: ", ")
      throw .refused(
        there.endpoint, ErrorMessage(.invalid, "there is no keyspace \(name); available keyspaces: \(names)"))
    }
    return all.filter { wanted.contains($0.name) }
  }

  // MARK: - Tables

  private enum Unmade {
    case exists
    case refused(String)
  }

  /// - Returns: nil where it is made.
  private func make(_ text: String) async throws(SessionFailure) -> Unmade? {
    if isOnlyCompared { return .exists }
    do throws(SessionFailure) {
      _ = try await here.ask(.query(text, Self.once))
      return nil
    } catch .refused(_, let error) {
      switch error.code {
      case .alreadyExists: return .exists
      case .invalid, .syntaxError, .configError: return .refused(error.message)
      default: throw .refused(here.endpoint, error)
      }
    }
  }

  private mutating func moveTables(_ keyspace: String) async throws(SessionFailure) -> [MovedTable] {
    let columns = try await Self.columns(of: keyspace, there)
    var tables: [MovedTable] = []
    var unmade: [String] = []
    for element in try await there.rows("DESCRIBE KEYSPACE \(CQLName.quoted(keyspace))", Self.once) {
      let parts = element.prefix(4).compactMap { $0.flatMap(Values.text) }
      guard parts.count == 4 else { continue }
      let (kind, name, text) = (parts[1], parts[2], parts[3])
      guard kind == "table" else {
        let subject = "\(kind.replacing("_", with: " ")) \(name)"
        if let conditional = Self.ifNotExists(text, kind: kind) {
          guard case .refused(let reason)? = try await make(conditional) else { continue }
          notes.append("keyspace \(keyspace): \(subject) is skipped: \(reason)")
        } else if kind != "keyspace" {
          unmade.append(subject)
        }
        continue
      }
      let table = MovedTable(keyspace: keyspace, name: CQLName.plain(name), columns: columns[CQLName.plain(name)] ?? [])
      if let reason = try await problem(table, text) {
        notes.append("table \(table.fullName) is skipped: \(reason)")
      } else {
        tables.append(table)
        guard text.contains(" MASKED WITH ") else { continue }
        notes.append("table \(table.fullName) has masks: a user without the UNMASK permission copies masked values")
      }
    }
    if !unmade.isEmpty {
      notes.append("keyspace \(keyspace): skipped unsupported objects: \(unmade.joined(separator: ", "))")
    }
    return tables
  }

  /// Nil for what is not a type, an index or a view.
  private static func ifNotExists(_ text: String, kind: String) -> String? {
    let word = ["type": " TYPE ", "index": " INDEX ", "materialized_view": " VIEW "][kind]
    return word.map { text.replacing($0, with: $0 + "IF NOT EXISTS ", maxReplacements: 1) }
  }

  /// Makes a table; tells why it cannot be copied.
  private func problem(_ table: MovedTable, _ text: String) async throws(SessionFailure) -> String? {
    if table.partitionKey.isEmpty { return "its columns are unknown" }
    if case .refused(let reason)? = try await make(text) { return reason }
    let own = try await Self.columns(of: table.keyspace, here)[table.name] ?? []
    if own.isEmpty { return "it does not exist on the target" }
    guard MovedTable(keyspace: table.keyspace, name: table.name, columns: own) == table else {
      return "the target's table has different columns; drop it, or change it to match the source"
    }
    return nil
  }

  private static func columns(
    of keyspace: String, _ session: CQLSession
  ) async throws(SessionFailure) -> [String: [MovedColumn]] {
    let rows = try await session.rows(
      "SELECT table_name, column_name, type, kind, position, clustering_order FROM system_schema.columns "
        + "WHERE keyspace_name = \(CQLName.literal(keyspace))", once)
    let types = try await types(of: keyspace, session)
    var tables: [String: [MovedColumn]] = [:]
    let kinds: [String: ColumnKind] = [
      "partition_key": .partitionKey, "clustering": .clustering, "static": .static, "regular": .regular,
    ]
    for row in rows {
      let texts = row.prefix(4).compactMap { $0.flatMap(Values.text) }
      guard row.count == 6, texts.count == 4, let kind = kinds[texts[3]] else { continue }
      let column = MovedColumn(
        name: texts[1], type: texts[2], kind: kind, position: Int(row[4].flatMap(Values.int) ?? 0),
        isDescending: row[5].flatMap(Values.text) == "desc")
      let parts = types[CQLName.plain(column.type)]?.map { field in
        MovedColumn(name: column.name, type: field.type, kind: kind, position: column.position, field: field.name)
      }
      tables[texts[0], default: []] += parts ?? [column]
    }
    return tables
  }

  /// The fields of user-defined types, by the types' names.
  private static func types(
    of keyspace: String, _ session: CQLSession
  ) async throws(SessionFailure) -> [String: [(name: String, type: String)]] {
    let rows = try await session.rows(
      "SELECT type_name, field_names, field_types FROM system_schema.types WHERE keyspace_name = "
        + CQLName.literal(keyspace), once)
    func texts(_ list: [UInt8]?) -> [String] {
      ((try? Values.elements(list ?? [])) ?? []).compactMap { $0.flatMap(Values.text) }
    }
    var types: [String: [(name: String, type: String)]] = [:]
    for row in rows where row.count == 3 {
      types[row[0].flatMap(Values.text) ?? ""] = zip(texts(row[1]), texts(row[2])).map { (name: $0, type: $1) }
    }
    return types
  }
}

extension CQLName {
  /// A name as DESCRIBE writes it, without its quotes.
  static func plain(_ name: String) -> String {
    guard name.count > 1, name.hasPrefix("\""), name.hasSuffix("\"") else { return name }
    return String(name.dropFirst().dropLast()).replacing("\"\"", with: "\"")
  }
}

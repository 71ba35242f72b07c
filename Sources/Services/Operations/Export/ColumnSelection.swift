// The columns of an export. It has no CQL role, so it leaves out masked and secret columns unless it is told otherwise.

import Archive
import Data
import Web

struct ColumnSelection {
  /// The services' password hashes and keys, by table. A restored copy's name is free, so its columns are secret if
  /// that name begins with the original's.
  private static let secrets: [String: Set<String>] = [
    "accounts": ["password"], "staff": ["password", "totp"], "profile_locks": ["pin"], "secrets": ["secret"],
    "title_keys": ["content_key"], "edges": ["key"],
  ]

  let columns: [Column]
  /// The masked and secret columns that were left out.
  let withheld: [String]

  init(of table: Table, _ request: ExportRequest) throws(BackupFailure) {
    let hidden = request.unmasks ? [] : table.columns.filter { Self.isSensitive($0, of: table) }
    guard let names = request.columnNames else {
      columns = table.columns.filter { !hidden.contains($0) }
      withheld = hidden.map(\.name)
      if columns.isEmpty { throw BackupFailure("all columns of \(request.table) are masked: add --unmask") }
      return
    }
    var chosen: [Column] = []
    for name in names {
      guard let column = table.column(named: name) else {
        let all = table.columns.map(\.name).joined(separator: ", ")
        throw BackupFailure("\(request.table) had no column \"\(name)\" at that time. Choose from: \(all)")
      }
      guard !hidden.contains(column) else { throw BackupFailure("column \(name) is masked or secret: add --unmask") }
      guard !chosen.contains(column) else { throw BackupFailure("--columns has \(name) twice: name it once") }
      chosen.append(column)
    }
    columns = chosen
    withheld = []
  }

  private static func isSensitive(_ column: Column, of table: Table) -> Bool {
    if table.attachments.masks[column.name] != nil { return true }
    return ServiceTable.keyspaces.contains(table.keyspace)
      && secrets.contains { table.name.hasPrefix($0.key) && $0.value.contains(column.name) }
  }
}

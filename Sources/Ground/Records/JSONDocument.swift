// Finds the records in a file that is one JSON object: a list under any name or at any depth, objects under their
// keys, or a table as pandas writes it. These cannot be recognised from their start, so they are read whole.

import Base

struct JSONDocument {
  let layout: RecordLayout

  /// Nil if the object holds no records, or is one itself.
  /// - Parameter ignored: is given the name of each field that is left out beside a list of records.
  func records(in json: JSON, ignored: (String) -> Void = { _ in }) -> [JSON]? {
    guard let members = json.members else { return nil }
    if layout.isHeader(members.map(\.key)) { return Self.rows(ofColumns: members) }
    if let rows = rows(ofSplit: json) { return rows }
    if members.contains(where: { isRecord($0.value) }), members.allSatisfy({ isRow($0.value) }) {
      return members.map(\.value)
    }
    let lists = members.map { member -> [JSON]? in
      guard let items = member.value.array else { return records(in: member.value, ignored: ignored) }
      return items.contains(where: isRecord) ? items : nil
    }
    guard lists.contains(where: { $0 != nil }) else { return nil }
    for (member, list) in zip(members, lists) where list == nil { ignored(member.key) }
    return lists.flatMap { $0 ?? [] }
  }

  private func isRecord(_ json: JSON) -> Bool { isRow(json) && layout.isHeader(json.members?.map(\.key) ?? []) }

  private func isRow(_ json: JSON) -> Bool { json.members.map { Self.rows(ofColumns: $0) == nil } ?? false }

  /// `{"id": {"0": 7, "1": 8}}` or `{"id": [7, 8]}`.
  private static func rows(ofColumns columns: [JSON.Member]) -> [JSON]? {
    guard (1...Limits.columns).contains(columns.count) else { return nil }
    let lists = columns.compactMap(\.value.array)
    if lists.count == columns.count, lists.allSatisfy({ $0.count == lists[0].count }) {
      return lists[0].indices.map { row in .object(zip(columns, lists).map { JSON.Member($0.key, $1[row]) }) }
    }
    var places: [String: Int] = [:]
    var rows: [[JSON.Member]] = []
    for column in columns {
      guard let cells = column.value.members else { return nil }
      for cell in cells {
        let place = places[cell.key] ?? rows.count
        if place == rows.count { rows.append([]) }
        places[cell.key] = place
        rows[place].append(JSON.Member(column.key, cell.value))
      }
    }
    return rows.map(JSON.object)
  }

  /// `{"columns": ["id"], "data": [[7], [8]]}`. A row of another length stays a list, and is refused.
  private func rows(ofSplit json: JSON) -> [JSON]? {
    guard let names = json["columns"]?.array?.map({ $0.string ?? "" }), layout.isHeader(names),
      let rows = (json["data"] ?? json["rows"])?.array
    else { return nil }
    return rows.map { row in
      guard let cells = row.array, cells.count == names.count else { return row }
      return .object(zip(names, cells).map(JSON.Member.init))
    }
  }
}

// The two tables that had another primary key in format 1. A node renames them out of the way before it creates
// today's. Steps 1 and 2 convert format 1's data, and the second drops them last.

import Web

enum Format1Tables {
  static var all: [RetiredTable] {
    ["encode_jobs", "encode_assignments"].map { name in
      RetiredTable(name, renamedTo: retiredName(name)) { $0.contains("attempt_id") && !$0.contains("task") }
    }
  }

  static func retiredName(_ table: String) -> String { "\(table)_format1" }
}

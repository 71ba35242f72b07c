// The services' tables that had another primary key in format 1, and how far their migration has come.

import Data
import Web

struct Format1Tables {
  /// Those that still have their names.
  let unmoved: [Table]
  /// Those that have been renamed out of the way, in the order of their declarations.
  let retired: [(name: String, qualifiedRetiredName: String)]

  init(_ tables: [ServiceTable], in schema: Schema) {
    let rekeyed = tables.filter { $0.isFormat1 != nil }
    unmoved = rekeyed.compactMap { declared in
      let stored = schema.table(declared.keyspace, declared.name)
      return declared.isFormat1?(Set(stored?.columns.map(\.name) ?? [])) == true ? stored : nil
    }
    retired = rekeyed.filter { schema.table($0.keyspace, Self.retiredName($0.name)) != nil }.map {
      ($0.name, Self.retiredName($0.qualifiedName))
    }
  }

  static func retiredName(_ table: String) -> String { "\(table)_format1" }

  var isMigrating: Bool { !unmoved.isEmpty || !retired.isEmpty }
}

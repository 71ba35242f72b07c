// Erased accounts and profiles are found in any column.

import Base
import Data
import Testing

@testable import Restoring

@Suite struct PersonColumnsTests {
  private let erased = UUID(high: 1, low: 1)
  private let other = UUID(high: 2, low: 2)

  private func table(_ names: [String], keyspace: String = "marquee") -> Table {
    let kinds: [ColumnKind] = [.partitionKey, .clustering, .regular]
    let columns = names.indices.map { Column(name: names[$0], type: .uuid, kind: kinds[$0], id: UInt16($0)) }
    return Table(
      id: other, incarnation: 1, keyspace: keyspace, name: "t", columns: columns, options: .init(), nextColumnID: 3)
  }

  private func partition(_ ids: [UUID]) throws -> Partition {
    var clustering: [UInt8] = []
    try ClusteringCodec.encode(ids[1].bytes, type: .uuid, isDescending: false, to: &clustering)
    let row = Row(cells: [Cell(column: 2, timestampMicroseconds: 1, value: ids[2].bytes)])
    return Partition(key: PartitionKey(token: 0, bytes: ids[0].bytes), entries: [.row(clustering: clustering, row)])
  }

  @Test(arguments: 0..<3, ["user_id", "profile_id"]) func aRowGoesWithItsPerson(position: Int, name: String) throws {
    var names = ["a", "b", "c"]
    names[position] = name
    let columns = try #require(PersonColumns(of: table(names)))
    for place in 0..<3 {
      let rows = try partition((0..<3).map { $0 == place ? erased : other })
      #expect(try columns.removing([erased], from: rows) == (place == position ? nil : rows))
      let ids = try columns.ids(in: [rows])
      #expect((name == "user_id" ? ids.accounts : ids.profiles) == [place == position ? erased : other])
    }
    #expect(PersonColumns(of: table(names, keyspace: "shop")) == nil)
  }
}

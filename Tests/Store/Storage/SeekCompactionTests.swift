import Data
import Testing

@testable import Storage

@Suite struct SeekCompactionTests {
  private func key(_ token: Int64) -> PartitionKey { PartitionKey(token: token, bytes: [1]) }

  @Test func getsOfMissingKeysRewriteNoFile() throws {
    let machine = try Machine()
    for file in 0..<3 {
      for token: Int64 in [-100, 100] {
        try machine.store.apply(mutation(key(token), [.row(clustering: clustering(file), liveRow("x", at: 1))]))
      }
      try machine.store.close()
      try machine.restart()
    }
    let files = machine.disk.files.filter { $0.hasSuffix(".ldb") }
    #expect(files.count == 3)

    var missing: [UInt8] = []
    StorageKey.appendPartition(incarnation: someIncarnation, key(0), to: &missing)
    for _ in 0..<1_000 { #expect(try machine.store.database.get(missing) == nil) }
    try machine.store.apply(mutation(key(1), [.row(clustering: clustering(0), liveRow("x", at: 1))]))
    machine.store.commit()

    #expect(machine.disk.files.filter { $0.hasSuffix(".ldb") } == files)
  }
}

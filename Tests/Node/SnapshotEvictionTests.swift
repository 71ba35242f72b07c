import Testing

@testable import Node

@Suite struct SnapshotEvictionTests {
  @Test(arguments: [
    ([["a"], ["b"], ["c"]], 0), ([["a"], ["b"], ["b"]], 1), ([["a"], ["a"], ["b"], ["b"], ["b"]], 2),
    ([["a", "b"], ["b"], ["b"]], 1), ([["c"], ["a"], ["a", "b"]], 1),
  ])
  func aTablesRepeatsGoBeforeAnothersOnlySnapshot(snapshots: [[String]], expected: Int) {
    #expect(firstToEvict(among: snapshots) == expected)
  }
}

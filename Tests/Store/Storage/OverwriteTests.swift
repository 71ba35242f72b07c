import Base
import Data
import Testing

@testable import Storage

@Suite struct OverwriteTests {
  private let machine: Machine
  private let key = partitionKey(1)

  init() throws {
    var options = StoreOptions()
    options.readCacheBytes = 0
    options.foldAtVersions = 2
    machine = try Machine(options)
  }

  private func change(_ value: String, at timestamp: Int64, column: UInt16 = 1) -> Mutation {
    mutation(key, [.row(clustering: [], liveRow(value, at: timestamp, column: column))])
  }

  private func values() throws -> [String] {
    try machine.store.entries(of: key).flatMap { try $0.row().cells }.map {
      String(decoding: $0.value ?? [], as: UTF8.self)
    }
  }

  @Test func newerWritesLeaveOneVersion() throws {
    for step in Int64(1)...20 { try machine.store.write(change("\(step)", at: step)) }
    #expect(try values() == ["20"])
    #expect(machine.store.metrics().versionsMerged == 0)
  }

  @Test func anOlderOrEqualTimestampOverwritesNothing() throws {
    try machine.store.write(change("new", at: 5), change("a", at: 5), change("old", at: 4))
    try machine.store.write(change("z", at: 3))
    #expect(try values() == ["new"])
    try machine.store.close()
    try machine.restart()
    try machine.store.write(change("after a restart", at: 1))
    #expect(try values() == ["new"])
  }

  @Test(arguments: [false, true])
  func aMergeSurvivesTheNextOverwrite(isCompacted: Bool) throws {
    try machine.store.write(change("a", at: 1), change("b", at: 2, column: 2))
    if isCompacted { machine.store.compactToEnd() } else { _ = try values() }
    machine.store.endTick()
    #expect(machine.store.metrics().folds == 1)
    try machine.store.write(change("c", at: 3, column: 2))
    #expect(try values() == ["a", "c"])
  }

  @Test func aReadDoesNotFoldAwayAPendingOverwrite() throws {
    try machine.store.write(change("a", at: 1), change("b", at: 2, column: 2))
    try machine.store.apply(change("c", at: 3))
    #expect(try values() == ["a", "b"])
    machine.store.endTick()
    #expect(try values() == ["c", "b"])
  }

  @Test func aWriteAfterABoundaryIsNotDistrustedWithOlderOnes() throws {
    try machine.store.write(change("old", at: 1))
    let boundary = machine.store.beginSequences(of: someIncarnation)
    try machine.store.write(change("new", at: 2))
    machine.store.distrust([DistrustedRange(incarnation: someIncarnation, range: .all, belowSequence: boundary)])
    #expect(try values() == ["new"])
  }

  @Test func aReadThatSkipsManyOverwrittenValuesHasThemRemoved() throws {
    for step in Int64(1)...25_000 { try machine.store.apply(change("", at: step)) }
    machine.store.endTick()
    #expect(machine.store.rewriter.count == 0)
    _ = try values()
    #expect(machine.store.rewriter.count == 1)
  }
}

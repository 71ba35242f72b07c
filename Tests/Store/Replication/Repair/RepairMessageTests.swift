import Base
import Data
import Storage
import TestWorld
import Testing

@testable import Repair

@Suite struct RepairMessageTests {
  private func check<Message: ByteCodable & Equatable>(_ message: Message) throws {
    #expect(codingProblem(of: message, rounds: 200) == nil)
    let again = try message.encoded.withReader { (reader: inout ByteReader) throws(DecodeError) in
      try Message(from: &reader)
    }
    #expect(again == message)
  }

  @Test func everyMessageIsReadAsItWasWritten() throws {
    let range = TokenRange(first: -5, last: 9)
    let target = RepairTarget(round: 1, table: table.id, incarnation: 2, range: range, startSeconds: 3)
    let within = ReadCursor(key: key(1), clustering: clustering(2))
    let behind = ReadCursor(key: key(2), clustering: nil)
    let partitions = [Partition(key: key(1), entries: [row(1), row(2)])]
    var mark = RepairMark()
    mark.repairedSeconds = 1
    mark.purgeBefore = 2
    mark.writesFrom = 3
    mark.copiesFrom = 4
    mark.lastPurgeSeconds = 5
    mark.sequence = 6
    mark.repairedSequence = 3
    var marks = RepairMarks()
    marks.sinceSeconds = 7
    marks.update(range) { $0 = mark }
    let buckets = [RepairPlan.Bucket(through: within, digest: 1), RepairPlan.Bucket(through: nil, digest: .max)]
    try check(RepairBegin(target: target, writesFrom: 4, replicas: [UUID(high: 1, low: 2), UUID(high: 3, low: 4)]))
    try check(PlanRequest(target: target, after: within, purgeBefore: 4))
    try check(RepairPlan(buckets: buckets, rows: 3, bytes: 4, hasPurgeable: true))
    try check(DigestRequest(target: target, after: nil, ends: [within, behind, nil]))
    try check(Digests(values: [1, .max]))
    try check(DifferenceRequest(target: target, span: RowSpan(after: within, through: behind), hashes: [5, 6]))
    try check(
      Difference(extra: ReadResponse(partitions: partitions, hasMore: true, statedEnd: within), lacked: [0, 9]))
    try check(RepairWrite(target: target, readSeconds: 4, partitions: partitions))
    try check(RepairFinish(target: target, hasPurgeable: true))
    try check(RepairCommit(target: target, mark: mark))
    try check(ReplicaMarks(tables: [1: .init(marks: marks, quarantined: [range]), 2: .init()]))
  }
}

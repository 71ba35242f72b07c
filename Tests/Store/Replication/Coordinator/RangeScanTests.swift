import Base
import Data
import Ring
import Testing

@testable import Coordinator

@Suite struct RangeScanTests {
  /// 2,000 parts of ten tokens. Every tenth has three rows.
  private let parts = (0..<2_000 as Range<Token>).map {
    (range: TokenRange(first: 10 * $0, last: 10 * $0 + 9), replicas: [0])
  }
  private let tokens = (0..<20_000 as Range<Token>).filter { $0 % 100 < 3 }

  private func answer(_ command: ReadCommand) -> ReadResponse {
    guard case .range(let range, _) = command.scope else { return ReadResponse(partitions: [], hasMore: false) }
    let row = Row(liveness: Liveness(timestampMicroseconds: 1))
    let partitions = (range.first...range.last).filter { $0 % 100 < 3 }.map {
      Partition(key: PartitionKey(token: $0, bytes: [1]), entries: [.row(clustering: [], row)])
    }
    return ReadResponse(
      partitions: Array(partitions.prefix(command.rowLimit)), hasMore: partitions.count > command.rowLimit)
  }

  @Test(arguments: [1, 300, 301, 599, 5_000])
  func readingAheadKeepsOrderAndLimit(limit: Int) throws {
    let command = ReadCommand(
      table: UUID(high: 9, low: 9), incarnation: 1, scope: .range(.all, after: nil), rowLimit: limit, nowInSeconds: 0)
    var inFlight: [() -> Void] = []
    var outcomes: [RangeScan.Outcome] = []
    let read: RangeScan.Read = { command, _, done in inFlight.append { done(.success(answer(command))) } }
    RangeScan(command, parts: parts, read: read) { outcomes.append($0) }.advance()
    var roundTrips = 0
    while !inFlight.isEmpty {
      #expect(inFlight.count <= 32)
      roundTrips += 1
      for reply in exchange(&inFlight, with: []).reversed() { reply() }
    }
    let response = try #require(outcomes.first).get()
    #expect(response.partitions.map(\.key.token) == Array(tokens.prefix(limit)))
    #expect(outcomes.count == 1 && response.hasMore == (limit < tokens.count) && roundTrips < 150)
  }
}

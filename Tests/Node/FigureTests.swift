import Base
import Ring
import Testing

@testable import Node

@Suite struct FigureTests {
  private func availability(nodes: Int, replicas: Int, down: Set<Int> = []) -> Availability.Keyspace {
    let members = (0..<nodes).map { number in
      // Evenly spaced.
      let token = Int64.min &+ Int64(truncatingIfNeeded: UInt64.max / UInt64(nodes) * UInt64(number))
      return Member(
        hostID: UUID(high: 1, low: UInt64(number)), address: "\(number)", datacenter: "dc", rack: "r", tokens: [token])
    }
    return Availability.Keyspace(TokenRing(members: members).replicaMap(.simple(replicas))) {
      !down.map(String.init).contains($0.address)
    }
  }

  @Test func aQuorumNeedsTheNeighboursOfADeadNode() {
    #expect(availability(nodes: 8, replicas: 3).neededNodes == [])
    let one = availability(nodes: 8, replicas: 3, down: [4])
    #expect(one.neededNodes == ["2", "3", "5", "6"] && one.shareWithoutQuorum == 0)
    #expect(abs(availability(nodes: 8, replicas: 3, down: [4, 5]).shareWithoutQuorum - 0.25) < 1e-9)
    #expect(availability(nodes: 8, replicas: 3, down: [0, 4]).shareWithoutQuorum == 0)
    #expect(availability(nodes: 3, replicas: 3, down: [1, 2]).shareWithoutQuorum == 1)
    #expect(availability(nodes: 1, replicas: 3).neededNodes == ["0"])
  }

  private func totals(_ microseconds: [Int64], failures: Int64 = 0) -> RequestSample {
    var series = HistogramSeries(count: 1)
    for value in microseconds { series.record(0, microseconds: value) }
    return RequestSample(reads: LatencyHistogram(series[0]), failures: failures)
  }

  @Test func samplesOfNodesAddUpBucketByBucket() throws {
    var fast = RequestHistory()
    var slow = RequestHistory()
    fast.record(totals([100]), nowMilliseconds: 20_003)
    fast.record(totals([100, 100, 100], failures: 1), nowMilliseconds: 39_998)
    slow.record(totals([100, 9_000], failures: 2), nowMilliseconds: 40_400)
    let merged = ClusterFigures(merging: [fast, slow].map { ClusterFigures(samples: $0.samples(since: 0)) })
    #expect(merged.samples.map(\.startMilliseconds) == [0, 20_000])
    let last = try #require(merged.samples.last)
    #expect(last.reads.buckets.map(\.count) == [3, 1] && last.reads.sumMicroseconds == 9_300 && last.failures == 3)
  }

  @Test func anHourIsKept() {
    var history = RequestHistory()
    for step in 1...500 { history.record(totals([]), nowMilliseconds: Int64(step) * 20_000) }
    #expect(history.samples(since: 0).count == 180 && history.samples(since: 499 * 20_000).count == 1)
  }

  @Test func statementsAreRankedByTheirTimeOnAllNodes() {
    func report(_ times: [String: Int64]) -> ClusterFigures {
      ClusterFigures(statements: times.map { .init(text: $0.key, count: 1, totalMicroseconds: $0.value) })
    }
    let merged = ClusterFigures(merging: [report(["a": 5, "b": 4]), report(["b": 4, "c": 7])])
    #expect(merged.statements.map { "\($0.text) \($0.count)" } == ["b 2", "c 1", "a 1"])
  }
}

// Calls and notices between two nodes, and what becomes of them when the way between breaks.

import Base
import TestWorld
import Testing
import World

@testable import Peers

@Suite struct CallTests {
  @Test func carriesAQuestionAndItsAnswer() throws {
    let bed = try PeerBed()
    let box = bed.ask([1, 2])
    let bytes = Box<Result<Note, PeerFailure>>()
    bed.a.question.ask(encoded: Note([3, 4]).encoded, of: hostB) { bytes.set($0) }
    bed.a.news.send(Note([8, 8]), to: addressB)
    bed.net.pump()
    #expect(box.value == .success(Note([2, 1])))
    #expect(bytes.value == .success(Note([4, 3])))
    #expect(bed.b.asked == [Note([1, 2]), Note([3, 4])])
    #expect(bed.b.heard == [Note([8, 8])])
    #expect(bed.b.greeted.map(\.host) == [hostA])
    #expect(bed.b.greeted.map(\.epoch) == [3])
    #expect(bed.a.greeted.map(\.host) == [hostB])
    #expect(bed.a.greeted.map(\.epoch) == [5])
    #expect(bed.a.peers.isConnected(hostB))
  }

  @Test func aNodeThatAsksItselfSendsNothingAndIsAnsweredAtTheTicksEnd() throws {
    let bed = try PeerBed()
    let box = bed.ask([1, 2], of: hostA)
    #expect(bed.a.asked == [Note([1, 2])])
    bed.net.pump()
    #expect(box.value == .success(Note([2, 1])))
    bed.a.holds = true
    let late = bed.ask([3], of: hostA)
    bed.net.pump()
    #expect(late.value == nil)
    bed.a.held[0](.success(Note([9])))
    #expect(late.value == .success(Note([9])))
    #expect(bed.a.peers.counters.requestsSent == 0)
    #expect(bed.net.sends == 0)
  }

  @Test func aQuestionMayHaveSeveralAnswers() throws {
    let bed = try PeerBed()
    let box = Box<Result<Note, PeerFailure>>()
    bed.a.twice.ask(Note([1]), of: hostB) { box.set($0) }
    bed.net.pump()
    #expect(box.values == [.success(Note([1])), .success(Note([]))])
    #expect(bed.a.peers.pendingCount == 0)
    bed.b.peers.close()
    bed.a.twice.ask(Note([1]), of: hostB) { box.set($0) }
    bed.net.pump()
    #expect(box.values.suffix(2) == [.failure(.unreachable), .failure(.unreachable)])
  }

  @Test func refusalsComeBack() throws {
    let bed = try PeerBed()
    for failure in [PeerFailure.overloaded, .failed("disk full"), .unknown("table"), .unreachable] {
      bed.b.failure = failure
      let box = bed.ask([1])
      bed.net.pump()
      #expect(box.failure == failure)
    }
  }

  @Test func sendsOnceATick() throws {
    let bed = try PeerBed()
    _ = bed.ask([0])
    bed.net.pump()
    let sends = bed.net.sends
    let boxes = (0..<100).map { bed.ask([$0]) }
    bed.net.pump()
    #expect(!boxes.contains { !$0.isSuccess })
    #expect(bed.net.sends == sends + 2)
  }

  @Test(arguments: [1, 5, 20, 21, 22, 100]) func worksHoweverBytesCome(pieceBytes: Int) throws {
    let bed = try PeerBed()
    bed.net.pieceBytes = pieceBytes
    let boxes = (0..<10).map { bed.ask([UInt8](repeating: $0, count: 300)) }
    bed.net.pump()
    #expect(!boxes.contains { !$0.isSuccess })
    #expect(bed.b.asked.count == 10)
  }

  @Test func answersInAnyOrder() throws {
    let bed = try PeerBed()
    bed.b.holds = true
    let boxes = (0..<3).map { bed.ask([$0]) }
    bed.net.pump()
    bed.b.held[1](.success(Note([])))
    bed.net.pump()
    #expect(boxes.map(\.isSuccess) == [false, true, false])
    bed.b.held[2](.failure(.overloaded))
    bed.b.held[0](.success(Note([])))
    bed.net.pump()
    #expect(boxes.map(\.values.count) == [1, 1, 1])
    #expect(boxes[2].failure == .overloaded)
  }

  @Test func whatIsUnansweredFailsWhenTheConnectionEnds() throws {
    let bed = try PeerBed()
    bed.b.holds = true
    let boxes = (0..<3).map { bed.ask([$0]) }
    bed.net.pump()
    bed.b.peers.close()
    bed.net.pump()
    #expect(boxes.map(\.failure) == [.unreachable, .unreachable, .unreachable])
    #expect(bed.a.lost == [hostB])
    #expect(bed.a.peers.counters.connectionsLost == 1)
    // Answers to nobody.
    for answer in bed.b.held { answer(.success(Note([]))) }
    bed.net.pump()
    #expect(boxes.map(\.values.count) == [1, 1, 1])
  }

  @Test func whatIsNotAnsweredIsGivenUp() throws {
    let bed = try PeerBed()
    bed.b.holds = true
    let box = bed.ask([1])
    bed.net.pump()
    bed.net.pass(seconds: 16)
    #expect(box.failure == .unreachable)
    #expect(bed.a.peers.isConnected(hostB))
    #expect(bed.a.peers.pendingCount == 0)
    bed.b.held[0](.success(Note([])))
    bed.net.pump()
    #expect(box.values.count == 1)
    #expect(bed.a.peers.isConnected(hostB))
  }

  @Test func aFullQueueFailsAtOnce() throws {
    var configuration = PeerConfiguration()
    configuration.maxQueuedBytes = 10_000
    let bed = try PeerBed(configuration)
    let boxes = (0..<20).map { bed.ask([UInt8](repeating: $0, count: 1040)) }
    bed.net.pump()
    #expect(boxes.filter(\.isSuccess).count == 10)
    #expect(boxes.compactMap(\.failure) == [PeerFailure](repeating: .overloaded, count: 10))
    let after = bed.ask([1])
    bed.net.pump()
    #expect(after.isSuccess)
  }
}

/// What is much never stands in front of what is urgent.
@Suite struct LaneTests {
  static let chunkBytes = 64 << 10

  /// Keeps sixteen chunks under way until all are there.
  private final class Transfer {
    private let bed: PeerBed
    private(set) var left: Int
    private(set) var delivered = 0

    init(_ bed: PeerBed, chunks: Int) {
      self.bed = bed
      left = chunks
      for _ in 0..<16 { send() }
    }

    private func send() {
      guard left > 0 else { return }
      left -= 1
      // With its head a chunk is one read of the other node's loop.
      let chunk = Note([UInt8](repeating: 7, count: LaneTests.chunkBytes - MessageHeader.bytes - 3))
      bed.a.bulk.ask(chunk, of: hostB) { [self] outcome in
        if case .success = outcome { delivered += 1 }
        send()
      }
    }
  }

  /// Asks once a turn of the loops, and counts what each question waits for.
  private final class Asker {
    private var turn = 0
    private var askedAt: [Int] = []
    private var takenBefore = 0
    private(set) var count = 0
    private(set) var mostTurns = 0
    private(set) var mostChunks = 0

    init(_ bed: PeerBed, while isWanted: @escaping () -> Bool) {
      bed.net.onTurn = { [self] in
        turn += 1
        takenBefore = bed.b.bulkTaken
        guard isWanted() else { return }
        askedAt.append(turn)
        count += 1
        _ = bed.ask([2])
      }
      bed.b.onAsked = { [self] in
        mostTurns = max(mostTurns, turn - askedAt.removeFirst())
        mostChunks = max(mostChunks, bed.b.bulkTaken - takenBefore)
      }
    }
  }

  @Test func noRequestWaitsBehindMoreThanOneChunkOfTwoHundredMegabytes() throws {
    let bed = try PeerBed()
    _ = bed.ask([1])
    bed.net.pump()
    var left = 100
    let idle = Asker(bed) {
      left -= 1
      return left > 0
    }
    bed.net.pump()
    let chunks = 200_000_000 / Self.chunkBytes + 1
    let transfer = Transfer(bed, chunks: chunks)
    let busy = Asker(bed) { transfer.left > 0 }
    bed.net.pump()
    #expect(transfer.delivered == chunks)
    #expect(idle.count == 99)
    #expect(busy.count > chunks / 16)
    #expect(busy.mostTurns == idle.mostTurns)
    #expect(busy.mostChunks <= 1)
  }

  @Test func whatComesOverTheWrongLaneIsRefused() throws {
    let bed = try PeerBed()
    let peer = RawPeer(bed.net, to: addressB)
    peer.greet()
    _ = peer.messages()
    peer.send(.handOver, id: 3, Note([1]).encoded)
    #expect(peer.messages().map(\.0) == [.failure])
    #expect(bed.b.bulkTaken == 0)
  }

  @Test func theBulkLaneIsMadeWhenItIsNeededAndRestsWhenItIsNot() throws {
    let bed = try PeerBed()
    _ = bed.ask([1])
    bed.net.pump()
    #expect(bed.a.peers.connectedCount == 1)
    bed.a.bulk.ask(Note([1]), of: hostB) { _ in }
    bed.net.pump()
    #expect(bed.a.peers.connectedCount == 2)
    bed.net.pass(seconds: 31)
    _ = bed.ask([1])
    bed.net.pass(seconds: 31)
    #expect(bed.a.peers.connectedCount == 1)
    #expect(bed.a.lost.isEmpty)
    bed.a.bulk.ask(Note([1]), of: hostB) { _ in }
    bed.net.pump()
    #expect(bed.b.bulkTaken == 2)
  }
}

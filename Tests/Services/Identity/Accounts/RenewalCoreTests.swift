import AccountRecords
import Base
import TestWorld
import Testing
import World

@testable import Slots

@Suite struct RenewalCoreTests {
  private static let journal = UUID(high: 1, low: 1)
  private let user = UUID(high: 2, low: 2)
  private let loop = TestLoop()
  private var core = RenewalCore(journalID: journal, passSeconds: 600)
  private var stream: PlayingStream

  init() {
    stream = PlayingStream(id: loop.world.timeUUIDs.next(), sessionID: nil, device: "tv", videoID: "film")
    stream.heldUntilMilliseconds = loop.clock.wallMilliseconds + 45_000
  }

  private mutating func way(after seconds: Int64 = 20, transactions: Int = 0) -> RenewalCore.Way {
    let until = stream.heldUntilMilliseconds + seconds * 1000
    return core.way(toRenew: stream, until: until, mayBatch: true, transactions: transactions)
  }

  private mutating func isRemembered(ifNoticed users: [UUID]?) -> Bool {
    core.didRenew(stream, isInRow: false, now: loop.clock.now)
    let read = core.beginRead(of: user, now: loop.clock.now)
    core.notice(users)
    core.remember(CheckedStream(stream: stream, isPlanLarger: false), from: read)
    return core.remembered(stream.id, of: user, now: loop.clock.now) != nil
  }

  @Test mutating func onlyANamedNodeUsesItsJournal() {
    #expect(way() == .write(to: .row(takesOver: true)))
    #expect(way(transactions: 16) == .write(to: .row(takesOver: false)))
    stream.watchers = (1...8).map { UUID(high: 9, low: $0) }
    #expect(way() == .write(to: .row(takesOver: false)))
    stream.watchers[3] = Self.journal
    #expect(way() == .write(to: .journal))
    #expect(way(after: 260) == .write(to: .row(takesOver: false)))
  }

  @Test mutating func aReadIsKeptOnlyByANamedNodeAndIfNoNoticeHasOvertakenIt() {
    #expect(!isRemembered(ifNoticed: []))
    stream.watchers = [Self.journal]
    #expect(!isRemembered(ifNoticed: [user]))
    #expect(!isRemembered(ifNoticed: nil))
    // Its own notice is pushed out by the others.
    #expect(!isRemembered(ifNoticed: [user] + (0..<32_768).map { UUID(high: 9, low: $0) }))
    #expect(isRemembered(ifNoticed: [UUID(high: 3, low: 3)]))
    #expect(core.remembered(stream.id, of: UUID(high: 3, low: 3), now: loop.clock.now) == nil)
  }
}

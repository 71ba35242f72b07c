// One entry of the shelf, and what follows from the entries, on the loop or on a worker thread.

extension Shelf {
  /// All that is known under one id. Its number is the same as long as the node runs.
  public struct Slot: Sendable {
    public let id: String
    public internal(set) var card: TitleCard?
    /// Whether it is live, and no episode.
    public internal(set) var isListed = false
    public internal(set) var isEncoded = false
    /// As the encoder has measured it.
    public internal(set) var durationMilliseconds: Int64?
    /// Those of its encode's chapters.
    var markers: [Marker] = []
    /// Nil without an encode.
    public internal(set) var languages: TrackLanguages?
    /// Nil: it may be shown everywhere.
    public var rights: TitleRights? { restrictions.rights }
    public internal(set) var restrictions = Restrictions()
    /// The number of the series whose episode it is.
    public internal(set) var series: Int?
    /// The numbers of the slots whose `series` this is, in no particular order.
    public internal(set) var episodes: [Int] = []
    /// Whether its card lists any.
    var hasEpisodes = false
    var isCounted = false

    public var isEpisode: Bool { series != nil }

    /// Whether lists show it to the viewer at a time, in milliseconds since 1970.
    public borrowing func isShown(to viewer: Viewer, at time: Int64) -> Bool {
      isListed && WatchDecision.refusal(ofTitle: restrictions, for: viewer, at: time) == nil
    }
  }

  /// The shelf's current slots. Each one that is read counts in `Shelf.slotVisits`. Loop-bound.
  public struct SlotView: RandomAccessCollection {
    let shelf: Shelf

    public var startIndex: Int { 0 }
    public var endIndex: Int { shelf.table.count }

    public subscript(number: Int) -> Slot {
      shelf.slotVisits += 1
      return shelf.table[number]
    }
  }

  /// The slots as they were at one moment, for a worker thread.
  public struct Snapshot: RandomAccessCollection, Sendable {
    let table: ChunkedArray<Slot>
    let numbers: ShardedDictionary<Int>
    /// The shelf's `epoch` at that moment.
    public let epoch: Int
    /// Since 1970. Windows and schedules that take effect later are changes after `epoch`.
    public let nowMilliseconds: Int64

    public var startIndex: Int { 0 }
    public var endIndex: Int { table.count }

    public subscript(number: Int) -> Slot { table[number] }
    public subscript(id: String) -> Slot? { numbers[id].map { table[$0] } }
    public func number(of id: String) -> Int? { numbers[id] }
  }
}

/// Times are in milliseconds since 1970, and a nil viewer is anybody.
extension RandomAccessCollection where Element == Shelf.Slot, Index == Int {
  /// For a film, or an episode within its series. A series has no video of its own.
  public func decision(on slot: Shelf.Slot, for viewer: Viewer?, at time: Int64) -> WatchDecision {
    WatchDecision(
      slot.series.map { self[$0].restrictions } ?? slot.restrictions,
      slot.isEpisode ? .episode(slot.restrictions) : .whole, hasVideo: slot.isEncoded, for: viewer, at: time)
  }

  /// Whether a title is shown to the viewer, or an episode is released to them.
  public func isOffered(_ slot: Shelf.Slot, to viewer: Viewer, at time: Int64) -> Bool {
    slot.isEpisode ? decision(on: slot, for: viewer, at: time).isReleased : slot.isShown(to: viewer, at: time)
  }

  /// Whether a title that is shown can be played yet: a series, once an episode can.
  public func isAvailable(_ number: Int, to viewer: Viewer? = nil, at time: Int64) -> Bool {
    let slot = self[number]
    guard slot.hasEpisodes else { return slot.isEncoded }
    return slot.episodes.contains { number in
      let episode = self[number]
      return episode.isEncoded && decision(on: episode, for: viewer, at: time).isPlayable
    }
  }
}

// What the viewers of one plan, country and maturity level may see of the whole catalogue, as two bits a slot.

import Base
import World

/// Its answers are by slot number. A slot that is newer than the value is neither shown nor playable.
public struct Visibility: Sendable {
  /// The shelf's `epoch` that it reflects.
  public private(set) var epoch = 0
  private var flags: [UInt64] = []

  private static let shown: UInt64 = 1
  private static let playable: UInt64 = 2
  private static let slotsPerWord = 32

  fileprivate var byteCount: Int64 { 256 + 8 * Int64(flags.capacity) }

  /// For a title, as `Shelf.filter(for:)`. For an episode, whether it is released to the viewer.
  public func isShown(_ number: Int) -> Bool { self[number] & Self.shown != 0 }

  /// Whether it is shown and can be played: a series, if one of its episodes can.
  public func isPlayable(_ number: Int) -> Bool { self[number] & Self.playable != 0 }

  private subscript(number: Int) -> UInt64 {
    get {
      let word = number / Self.slotsPerWord
      return word < flags.count ? flags[word] >> (2 * (number % Self.slotsPerWord)) & 3 : 0
    }
    set { flags[number / Self.slotsPerWord] ^= (self[number] ^ newValue) << (2 * (number % Self.slotsPerWord)) }
  }

  /// Decides again for some slots, episodes before their series.
  fileprivate mutating func update<Slots: RandomAccessCollection<Shelf.Slot>>(
    _ numbers: some Sequence<Int>, in slots: Slots, for viewer: Viewer, at time: Int64, epoch: Int
  ) where Slots.Index == Int {
    self.epoch = epoch
    flags += repeatElement(0, count: slots.count / Self.slotsPerWord + 1 - flags.count)
    var shownSeries: [Int] = []
    for number in numbers {
      let slot = slots[number]
      let isShown = slots.isOffered(slot, to: viewer, at: time)
      self[number] = isShown ? Self.shown | (slot.isEncoded ? Self.playable : 0) : 0
      if isShown, slot.hasEpisodes, !slot.isEpisode { shownSeries.append(number) }
    }
    for number in Set(shownSeries) {
      self[number] = Self.shown | (slots[number].episodes.contains(where: isPlayable) ? Self.playable : 0)
    }
  }
}

/// Loop-bound.
final class VisibilityCache {
  private static let maxBytes: Int64 = 64 << 20
  /// More slots than this are decided on a worker thread.
  private static let maxSlotsOnLoop = 128

  private var known = S3FIFO<Viewer, Visibility>()
  private let requests = Turns<Viewer>()
  /// One at a time, so that other work finds a free thread.
  private let builds = Turns<Bool>()

  func ready(for viewer: Viewer, on shelf: Shelf) -> Visibility? {
    var visibility = known.get(viewer) ?? Visibility()
    if visibility.epoch == shelf.epoch { return visibility }
    let all = shelf.slots.count <= Self.maxSlotsOnLoop ? Array(shelf.slots.indices) : nil
    guard let numbers = shelf.changes(since: visibility.epoch, limit: Self.maxSlotsOnLoop) ?? all else { return nil }
    visibility.update(numbers, in: shelf.slots, for: viewer, at: shelf.steadyMilliseconds, epoch: shelf.epoch)
    keep(visibility, for: viewer)
    return visibility
  }

  func current(for viewer: Viewer, on shelf: Shelf, world: World) async throws -> Visibility {
    if let ready = ready(for: viewer, on: shelf) { return ready }
    let epoch = shelf.epoch
    await requests.wait(for: viewer)
    defer { requests.end(viewer) }
    // The requests that have waited for one build go on in separate turns of the loop.
    try await world.spawner.sleep(.zero)
    if let built = known.peek(viewer), built.epoch >= epoch { return ready(for: viewer, on: shelf) ?? built }
    await builds.wait(for: true)
    defer { builds.end(true) }
    try Task.checkCancellation()
    let old = known.peek(viewer) ?? Visibility()
    let changes = shelf.changes(since: old.epoch, limit: shelf.slots.count)
    let built = try await shelf.read(on: world.workers) { slots in
      var new = old
      new.update(changes ?? Array(slots.indices), in: slots, for: viewer, at: slots.nowMilliseconds, epoch: slots.epoch)
      return new
    }
    keep(built, for: viewer)
    return ready(for: viewer, on: shelf) ?? built
  }

  private func keep(_ visibility: Visibility, for viewer: Viewer) {
    known.set(viewer, visibility, bytes: visibility.byteCount)
    known.evict(downTo: Self.maxBytes)
  }
}

extension Shelf {
  /// Nil if it would take more than a few changes to bring it up to date.
  public func readyVisibility(for viewer: Viewer) -> Visibility? { visibilities.ready(for: viewer, on: self) }

  /// It reflects at least the changes before the call. It suspends only if `readyVisibility` is nil.
  public func visibility(for viewer: Viewer, world: World) async throws -> Visibility {
    try await visibilities.current(for: viewer, on: self, world: world)
  }
}

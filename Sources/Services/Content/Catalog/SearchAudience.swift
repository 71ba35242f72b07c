// What one viewer may find. Most searches ask about few titles, so those are decided one by one. A search that asks
// about many waits for the viewer's `Visibility`, and runs again.

import Search
import Titles
import Viewers
import World

/// Loop-bound.
final class SearchAudience {
  private static let maxSlotVisits = 512

  let viewer: Viewer
  private let shelf: Shelf
  private let nowMilliseconds: Int64
  private let visibility: Visibility?
  private let visitLimit: Int
  /// Once it is set, the answers mean nothing.
  private var hasGivenUp = false

  private init(_ viewer: Viewer, _ visibility: Visibility?, shelf: Shelf, clock: any Clock) {
    self.viewer = viewer
    self.visibility = visibility
    self.shelf = shelf
    nowMilliseconds = clock.wallMilliseconds
    visitLimit = shelf.slotVisits + Self.maxSlotVisits
  }

  /// - Parameter search: may run twice.
  static func of<Found>(
    _ viewer: Viewer, shelf: Shelf, world: World, _ search: (SearchAudience) throws -> Found
  ) async throws -> Found {
    let first = SearchAudience(viewer, shelf.readyVisibility(for: viewer), shelf: shelf, clock: world.clock)
    let found = try search(first)
    guard first.hasGivenUp else { return found }
    let visibility = try await shelf.visibility(for: viewer, world: world)
    return try search(SearchAudience(viewer, visibility, shelf: shelf, clock: world.clock))
  }

  /// - Parameter isAvailable: whether titles must be playable, or must not be yet; nil: either.
  func filter(isAvailable: Bool?) -> SearchFilter {
    var filter = SearchFilter()
    if shelf.hasTerms || isAvailable != nil {
      filter.admits = { [self] number in
        // A search that is in vain ends sooner if it finds something.
        hasGivenUp || (isShown(number) && (isAvailable == nil || isAvailable == isPlayable(number)))
      }
    }
    filter.admitsEpisode = { [self] episode, series in
      // The index can be a moment behind the shelf.
      shelf.isEpisode(episode, of: series) && (isAvailable == true ? isPlayable(episode) : isShown(episode))
    }
    return filter
  }

  /// - Parameter number: an episode, or a title that is shown.
  func isPlayable(_ number: Int) -> Bool {
    if let visibility { return visibility.isPlayable(number) }
    guard let slot = visit(number) else { return true }
    guard slot.isEpisode else { return shelf.isAvailable(number, to: viewer) }
    return shelf.slots.decision(on: slot, for: viewer, at: nowMilliseconds).isPlayable
  }

  private func isShown(_ number: Int) -> Bool {
    if let visibility { return visibility.isShown(number) }
    return visit(number).map { shelf.slots.isOffered($0, to: viewer, at: nowMilliseconds) } ?? true
  }

  private func visit(_ number: Int) -> Shelf.Slot? {
    if shelf.slotVisits > visitLimit { hasGivenUp = true }
    return hasGivenUp ? nil : shelf.slots[number]
  }
}

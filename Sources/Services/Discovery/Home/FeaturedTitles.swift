// The titles of the charts and the editors' collections that one class of viewers can play. An edit outdates them only
// if it changes that answer, or the genres, for a title that they name.

import Titles

/// Loop-bound.
final class FeaturedTitles {
  /// Looks titles up by ID, and remembers the answers.
  private struct Lookups {
    struct Answer: Equatable {
      var isPlayable = false
      var genres: [String] = []
    }

    let viewers: [Viewer]
    let shelf: Shelf
    var answers: [Int: Answer] = [:]
    var unknownIDs: [String] = []

    func answer(for number: Int) -> Answer {
      guard viewers.contains(where: { shelf.filter(for: $0)(number) && shelf.isAvailable(number, to: $0) }) else {
        return Answer()
      }
      return Answer(isPlayable: true, genres: shelf.slots[number].card?.title.genres ?? [])
    }

    mutating func playable(_ ids: [String]) -> [Int] {
      ids.compactMap { id in
        guard let number = shelf.number(of: id) else {
          unknownIDs.append(id)
          return nil
        }
        let answer = answers[number] ?? answer(for: number)
        answers[number] = answer
        return answer.isPlayable ? number : nil
      }
    }
  }

  /// After more changes of the shelf, looking all titles up again is cheaper than following them.
  private static let maxChanges = 4096

  /// Most played in the viewers' region.
  let top: [Int]
  /// Most played there, then in the world.
  let played: [Int]
  let trending: [Int]
  let choice: EditorsChoice
  private let lookups: Lookups
  private let versions: (charts: Int, collections: Int)
  private var checked: (epoch: Int, slotCount: Int)

  /// - Parameter viewers: of one region.
  init(for viewers: [Viewer], _ collections: Collections, _ shelf: Shelf) {
    var lookups = Lookups(viewers: viewers, shelf: shelf)
    let region = viewers.first?.region ?? Chart.nowhere
    func playable(_ region: String, _ places: (Chart) -> [Chart.Place]) -> [Int] {
      lookups.playable(shelf.charts[region].map(places)?.map(\.videoID) ?? [])
    }
    top = playable(region, \.top)
    played = top + playable(Chart.world, \.top)
    trending = playable(region, \.trending) + playable(Chart.world, \.trending)
    choice = EditorsChoice(collections.current, in: region) { lookups.playable($0) }
    self.lookups = lookups
    versions = (shelf.chartsEpoch, collections.epoch)
    checked = (shelf.epoch, shelf.slots.count)
  }

  /// About.
  var byteCount: Int { 64 * lookups.answers.count + 32 * lookups.unknownIDs.count + choice.byteCount }

  func played(in genre: String) -> [Int] { played.filter { lookups.answers[$0]?.genres.contains(genre) == true } }

  func isCurrent(with collections: Collections) -> Bool {
    let shelf = lookups.shelf
    guard versions == (shelf.chartsEpoch, collections.epoch) else { return false }
    if checked.epoch == shelf.epoch { return true }
    guard let changed = shelf.changes(since: checked.epoch, limit: Self.maxChanges),
      Set(changed).allSatisfy({ number in lookups.answers[number].map { $0 == lookups.answer(for: number) } ?? true }),
      checked.slotCount == shelf.slots.count || lookups.unknownIDs.allSatisfy({ shelf.number(of: $0) == nil })
    else { return false }
    checked = (shelf.epoch, shelf.slots.count)
    return true
  }
}

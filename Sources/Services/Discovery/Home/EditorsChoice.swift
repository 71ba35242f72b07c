// The current collections of one country, reduced to the titles that a viewer can play.

import Titles

struct EditorsChoice {
  struct Chosen {
    var collection: TitleCollection
    var picks: [Int32]

    func row(in language: String?) -> Row {
      Row(.collection, of: collection.id, name: collection.name(in: language), picks)
    }
  }

  /// By position.
  let rows: [Chosen]
  private let billboards: [Chosen]

  /// - Parameter playable: gives the numbers of those of the titles that the viewer can play.
  init(_ collections: [TitleCollection], in region: String, playable: (_ videoIDs: [String]) -> [Int]) {
    var chosen: [Chosen] = []
    for collection in collections where collection.countries.isEmpty || collection.countries.contains(region) {
      let picks = playable(collection.videoIDs).picks()
      if picks.count >= collection.minTitles { chosen.append(Chosen(collection: collection, picks: picks)) }
    }
    rows = chosen.filter { $0.collection.placement == .row }
    billboards = chosen.filter { $0.collection.placement == .billboard }
  }

  /// About.
  var byteCount: Int { (rows + billboards).reduce(0) { $0 + 192 + 8 * $1.picks.count } }

  /// - Parameter admits: is asked again, because a title may have been taken down meanwhile.
  func billboard(in language: String?, admits: (Int) -> Bool) -> Showcase.Billboard? {
    for chosen in billboards {
      guard let pick = chosen.picks.first(where: { admits(Int($0)) }) else { continue }
      return Showcase.Billboard(title: Int(pick), label: chosen.collection.name(in: language))
    }
    return nil
  }

  /// Puts the rows among others, at their positions.
  /// - Parameter items: one for each of `rows`.
  func place<Item>(_ items: [Item], among others: [Item]) -> [Item] {
    var all = others
    var next = 0
    for (chosen, item) in zip(rows, items) {
      let index = min(max(next, chosen.collection.position - 1), all.count)
      all.insert(item, at: index)
      next = index + 1
    }
    return all
  }
}

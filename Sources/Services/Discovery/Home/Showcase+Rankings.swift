// The storefront's rows. They use no viewing data, which is not public.

import Titles

extension Showcase {
  private static let maxGenres = 3
  private static let maxCollections = 6

  init(_ rankings: Rankings, _ choice: EditorsChoice, language: String, admits: (Int) -> Bool) {
    var sources = [Row(.popular, titles: rankings.popular), Row(.newReleases, titles: rankings.newest)]
    sources += rankings.genres.prefix(Self.maxGenres).map { Row(.genre($0), titles: rankings.byGenre[$0] ?? []) }
    var rows: [Row] = []
    for source in sources {
      let titles = source.titles.picks(Page.rowTitles, where: admits).map { Int($0.number) }
      let kind: Home.Row.Kind = source.heading == .popular ? .popular : .genre
      if titles.count >= kind.minTitles, !rows.contains(where: { $0.titles == titles }) {
        rows.append(Row(source.heading, titles: titles))
      }
    }
    let chosen = choice.rows.prefix(Self.maxCollections).map { one in
      Row(
        .collection(one.collection.name(in: language)), titles: one.picks.prefix(Page.rowTitles).map { Int($0.number) })
    }
    self.init(billboard: choice.billboard(in: language, admits: admits), rows: choice.place(chosen, among: rows))
  }
}

// The storefront's rows. They use no viewing data, which is not public.

import Titles

extension Showcase {
  private static let maxGenres = 3
  private static let maxCollections = 6

  init(_ common: CommonRows, language: String, admits: (Int) -> Bool) {
    var sources: [(heading: Heading, order: Order)] = [(.popular, .popular), (.newReleases, .newest)]
    sources += common.genres.prefix(Self.maxGenres).map { (.genre($0), .genre($0)) }
    var rows: [Row] = []
    for source in sources {
      let titles = (common.shortlist[source.order] ?? []).picks(Page.rowTitles, where: admits).map(Int.init)
      let kind: Home.Row.Kind = source.heading == .popular ? .popular : .genre
      if titles.count >= kind.minTitles, !rows.contains(where: { $0.titles == titles }) {
        rows.append(Row(source.heading, titles: titles))
      }
    }
    let choice = common.choice
    let chosen = choice.rows.prefix(Self.maxCollections).map { one in
      let titles = one.picks.lazy.map(Int.init).picks(Page.rowTitles, where: admits)
      return Row(.collection(one.collection.name(in: language)), titles: titles.map(Int.init))
    }
    self.init(billboard: choice.billboard(in: language, admits: admits), rows: choice.place(chosen, among: rows))
  }
}

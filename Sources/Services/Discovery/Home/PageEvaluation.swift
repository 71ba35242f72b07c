// Makes the pages of profiles whose latest viewings were kept from the training, and looks for those viewings.

import Base
import Branding
import Recommend
import Sessions
import Titles
import Viewers
import Web

/// Loop-bound.
struct PageEvaluation {
  let scorer: Scorer
  let shelf: Shelf
  let classes: ViewerClasses
  let session: AvailableSession

  func run(on profiles: [HeldOutProfile]) async throws -> [Evaluation] {
    var baseline = Evaluation(of: "popularity")
    var topPicks = Evaluation(of: "top_picks")
    var firstScreen = Evaluation(of: "first_screen")
    let words = RowWords(language: nil, t: Translator(service: ""), shelf: shelf)
    for profile in profiles {
      let country = try? await session.read(UserTable.terms(of: profile.accountID))?.country
      let viewer = Viewer(plan: .premium, countries: [country])
      let common = try await classes.rows(for: [viewer])
      let choices = Choices(
        history: Array(profile.history.prefix(Choices.maxViewings)), seen: Set(profile.history.map { Int32($0.slot) }))
      let maker = RowMaker(choices, for: viewer, shelf, common, scorer)
      baseline.add(recommended: maker.ranked(by: .popular).map(Int.init), watched: profile.heldOut)
      var page = Page(maker.make(), common, for: viewer, words)
      let shown = page.stretches.filter { !$0.places.isEmpty }
      let first = shown.first { $0.row.kind == .forYou }
      let more = first.flatMap { page.stretch(of: $0.row.id, from: $0.next, isWhole: false) }
      topPicks.add(recommended: [first, more].flatMap { $0?.titles ?? [] }.map(Int.init), watched: profile.heldOut)
      let screen = shown.prefix(Page.screenRows).flatMap { $0.titles.prefix(Page.screenTitles) }
      firstScreen.add(recommended: screen.map(Int.init), watched: profile.heldOut)
    }
    return [baseline, topPicks, firstScreen]
  }
}

// What may be shown without an account: whatever a teen profile could see in that country, on any plan.

import Titles
import Viewers

struct Visitor {
  /// The IP address's country; nil if it is unknown.
  let country: String?

  /// One for each tier, since a visitor could buy any.
  var viewers: [Viewer] { Plan.allCases.map(viewer) }

  /// A visitor from an unknown country may be in any.
  func viewer(on tier: Plan) -> Viewer { Viewer(plan: tier, countries: [country ?? Viewer.anywhere], maturity: .teen) }
}

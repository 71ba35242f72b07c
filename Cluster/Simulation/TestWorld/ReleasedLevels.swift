// The levels of earlier releases, for tests of upgrades. The product names a `FeatureGate` instead.

import Base

extension FeatureLevel {
  public static let three = FeatureLevel(3)
  public static let four = FeatureLevel(4)
}

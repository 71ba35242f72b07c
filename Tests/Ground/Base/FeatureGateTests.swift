import Base
import Testing

@Suite struct FeatureGateTests {
  /// A release's nodes know only the features that its level had then.
  @Test func releasedLevelsAreClosed() {
    let released = FeatureGate.allCases.filter { $0.level != .newest }
    #expect(Dictionary(grouping: released, by: \.level.number).mapValues(\.count) == [3: 15, 4: 23, 5: 23])
  }
}

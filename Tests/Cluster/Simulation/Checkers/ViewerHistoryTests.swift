import Checkers
import Testing

@Suite struct ViewerHistoryTests {
  private func objects(isOutage: Bool = true, _ event: (inout ViewerHistory) -> Void) -> Bool {
    var history = ViewerHistory(graceSeconds: 50, allowsStarts: false)
    history.faults = [.init("a fault", 100...200, isOutage: isOutage)]
    event(&history)
    return !history.problems.isEmpty
  }

  @Test func refusalsNeedAnExcuse() {
    #expect(!objects { $0.failed(.browse, during: 105...120, why: "") })
    #expect(objects { $0.failed(.browse, during: 120...121, why: "") })
    #expect(!objects { $0.failed(.start, during: 120...121, why: "") })
    #expect(objects(isOutage: false) { $0.failed(.start, during: 120...121, why: "") })
    #expect(objects { $0.stalled(at: 140, why: "") })
    #expect(!objects { $0.stalled(at: 160, why: "") })
  }

  @Test func grantsEndWithTheGracePeriodAndWithKnownRevocations() {
    #expect(!objects { $0.granted(.heartbeat, at: 140, isProvisional: true, revokedAt: 110) })
    #expect(objects { $0.granted(.heartbeat, at: 140, isProvisional: false, revokedAt: 110) })
    #expect(objects { $0.granted(.heartbeat, at: 140, isProvisional: true, revokedAt: 90) })
    #expect(objects { $0.granted(.heartbeat, at: 170, isProvisional: true, revokedAt: nil) })
    #expect(objects { $0.granted(.start, at: 120, isProvisional: false, revokedAt: nil) })
  }
}

import Crypto
import Testing

@testable import Accounts

@Suite struct TOTPStateTests {
  private let secret = Array("12345678901234567890".utf8)

  private func enrolled() -> TOTPState {
    var state = TOTPState()
    state.pendingSecret = secret
    _ = state.confirm("287082", recoveryCodes: ["AAAAAAAA-BBBBBBBB"], nowSeconds: 59)
    return state
  }

  @Test func codesAreThoseOfRFC6238() {
    let codes = [59, 1_111_111_109, 1_234_567_890, 20_000_000_000].map { TOTP.code(secret: secret, step: $0 / 30) }
    #expect(codes == ["287082", "081804", "005924", "353130"])
    #expect(TOTP.base32(secret) == "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ")
  }

  @Test func aCodeWorksOnceAndOnlyNearItsTime() throws {
    var state = enrolled()
    let outcomes = [8, 12, 9, 9, 11, 10].map { state.redeem(TOTP.code(secret: secret, step: $0), nowSeconds: 300) }
    #expect(outcomes == [false, false, true, false, true, false])
    #expect(try TOTPState(text: state.text) == state)
    let recoveries = ["aaaaaaaa bbbbbbbb", "AAAAAAAA-BBBBBBBB"].map { state.redeem($0, nowSeconds: 300) }
    #expect(recoveries == [true, false])
  }

  @Test func wrongCodesPauseEverLonger() {
    var state = enrolled()
    let pauses: [Int64] = (0..<100).map { _ in
      _ = state.redeem("000000", nowSeconds: 0)
      return state.pausedUntil
    }
    #expect(pauses.prefix(7) == [0, 0, 0, 0, 30, 60, 120] && pauses.last == 3600)
  }

  @Test func anEmptySecretHasNoCodes() {
    var state = enrolled()
    let isConfirmed = state.confirm(TOTP.code(secret: [], step: 10), recoveryCodes: [], nowSeconds: 300)
    #expect(!isConfirmed && state.isEnrolled)
  }
}

import Sessions
import Testing

@Suite struct ConflictRetryTests {
  private enum Failure: Error { case crowded, refused }

  @Test func aNilAnswerEndsTheTries() async throws {
    var tries = 0
    let answer: Int? = try await retryingConflicts(maxTries: 5, orThrow: Failure.crowded) { () throws(Failure) in
      tries += 1
      return tries < 3 ? .conflict : .done(nil)
    }
    #expect(answer == nil && tries == 3)
  }

  @Test(arguments: [false, true]) func onlyConflictsAreRetriedAndNotForever(isRefused: Bool) async {
    var tries = 0
    await #expect(throws: isRefused ? Failure.refused : .crowded) {
      try await retryingConflicts(maxTries: 5, orThrow: Failure.crowded) { () throws(Failure) -> TryOutcome<Void> in
        tries += 1
        if isRefused { throw .refused }
        return .conflict
      }
    }
    #expect(tries == (isRefused ? 1 : 5))
  }
}

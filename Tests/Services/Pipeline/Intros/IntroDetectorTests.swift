import Base
import Testing

@testable import Intros

@Suite struct IntroDetectorTests {
  /// 13 seconds, which are 105 hashes. Equal seeds give equal content.
  private struct Scene {
    var music: UInt64
    var speech: UInt64
    var video: UInt64

    init(_ seed: UInt64, speech: UInt64? = nil, video: UInt64? = nil) {
      music = seed
      self.speech = speech ?? seed
      self.video = video ?? seed
    }
  }

  private let theme = Scene(1)

  /// Eight scenes, of which those that are not given are its own.
  private func episode(_ number: UInt64, _ scenes: [Int: Scene] = [:]) -> EpisodeFingerprint {
    var hashes: [UInt32] = []
    var levels: [UInt8] = []
    var cuts = [0]
    for index in 0..<8 {
      let scene = scenes[index] ?? Scene(number * 100 + UInt64(index))
      var music = SeededGenerator(seed: scene.music)
      var speech = SeededGenerator(seed: scene.speech)
      var video = SeededGenerator(seed: scene.video)
      for _ in 0..<105 { hashes.append(UInt32(truncatingIfNeeded: music.next())) }
      for _ in 0..<650 { levels.append(UInt8(100 + speech.below(60) + Int(number) * 5)) }
      for shot in 0..<4 { cuts.append(index * 13_000 + shot * 3000 + 1000 + video.below(2000)) }
      cuts.append((index + 1) * 13_000)
    }
    return EpisodeFingerprint(hashes: hashes, levels: levels, cuts: cuts)
  }

  /// Those of the first.
  private func sections(_ season: [EpisodeFingerprint]) -> [Section] {
    IntroDetector(season[0], neighbours: Array(season.dropFirst())).sections
  }

  @Test func findsTheIntroAfterAColdOpenAndTheCreditsBeforeAScene() {
    let credits = Scene(2)
    let found = sections([
      episode(1, [1: theme, 6: credits]), episode(2, [0: theme, 7: credits]), episode(3, [2: theme, 6: credits]),
    ])
    #expect(found.map(\.kind) == [.intro, .credits])
    #expect(found.map(\.milliseconds) == [13_000..<26_000, 78_000..<91_000])
    #expect(found.map(\.isSure) == [true, true])
  }

  @Test func oneNeighbourOrOtherVideoGivesOnlyAProposal() {
    #expect(sections([episode(1, [1: theme]), episode(2, [0: theme])]).map(\.isSure) == [false])
    let montages = (UInt64(1)...3).map { episode($0, [1: Scene(1, video: $0)]) }
    #expect(sections(montages).map(\.isSure) == [false])
  }

  @Test func recapsAndMusicUnderDialogueAreNoIntros() {
    let recapping = episode(2, [0: Scene(101)])
    #expect(sections([episode(1), recapping, episode(3)]).isEmpty)
    #expect(sections([episode(1), recapping, recapping, episode(3)]).isEmpty)
    let scored = (UInt64(1)...3).map { episode($0, [1: Scene(1, speech: $0)]) }
    #expect(sections(scored).isEmpty)
  }

  @Test func silenceCopiesAndUnrelatedEpisodesGetNothing() {
    let silence = EpisodeFingerprint(
      hashes: Array(repeating: 7, count: 840), levels: Array(repeating: 0, count: 5200), cuts: episode(1).cuts)
    let empty = EpisodeFingerprint(rawHashes: [1], rawPowers: [], cuts: [])
    for same in [silence, empty, episode(1, [1: theme])] { #expect(sections([same, same, same]).isEmpty) }
    #expect(sections([episode(1), episode(2), empty, silence]).isEmpty)
  }

  @Test func thePartsOfALongShotMakeNoCuts() {
    let frames = [0..<30, 30..<60, 60..<107, 107..<155, 155..<202]
    let flagged = zip(frames, [false, false, false, true, true]).map { EncodedShot(frames: $0, continues: $1) }
    #expect(EncodedShot.cuts(of: flagged) == [0, 30, 60, 202])
    let unflagged = frames.map { EncodedShot(frames: $0, continues: nil) }
    #expect(EncodedShot.cuts(of: unflagged) == [0, 60, 202])
    #expect(EncodedShot.cuts(of: []).isEmpty)
  }

  @Test func anEpisodeHasAtMostFourNeighbours() {
    #expect(IntroDetector.neighbours(of: 0, inSeasonOf: 1).isEmpty)
    #expect(IntroDetector.neighbours(of: 0, inSeasonOf: 99) == [1, 2, 3, 4])
    #expect(IntroDetector.neighbours(of: 50, inSeasonOf: 99) == [48, 49, 51, 52])
    #expect(IntroDetector.neighbours(of: 98, inSeasonOf: 99) == [94, 95, 96, 97])
  }
}

import Base
import Testing

@testable import Shots

private typealias Thumbnail = [UInt8]

private func noise(_ number: Int) -> UInt8 {
  var bits = UInt64(truncatingIfNeeded: number) &* 0x9E37_79B9_7F4A_7C15
  bits = (bits ^ bits >> 31) &* 0xBF58_476D_1CE4_E5B9
  return UInt8(bits >> 56)
}

/// Grey tiles without end, seen from `left` on.
private func scene(_ number: Int, left: Int = 0, tile: Int = 6) -> Thumbnail {
  let luma = (0..<64 * 36).map { 50 + noise(number << 20 + ($0 / 64 / tile) << 10 + ($0 % 64 + left) / tile) / 2 }
  return luma + Thumbnail(repeating: 128, count: 64 * 18)
}

/// A pan that covers `speed` of the 64 columns in each frame.
private func pan(_ number: Int, speed: Int, count: Int = 10) -> [Thumbnail] {
  (0..<count).map { scene(number, left: $0 * speed) }
}

/// The same with a plain wall from column `edge` on.
private func walled(_ thumbnail: Thumbnail, from edge: Int, luma: UInt8) -> Thumbnail {
  thumbnail.indices.map { $0 < 64 * 36 && $0 % 64 >= edge ? luma : thumbnail[$0] }
}

private func blank(_ luma: UInt8) -> Thumbnail {
  Thumbnail(repeating: luma, count: 64 * 36) + Thumbnail(repeating: 128, count: 64 * 18)
}

private func held(_ thumbnail: Thumbnail, _ count: Int = 12) -> [Thumbnail] {
  Array(repeating: thumbnail, count: count)
}

/// The frames between the two.
private func blends(_ one: Thumbnail, _ other: Thumbnail, _ count: Int) -> [Thumbnail] {
  (1...count).map { step in zip(one, other).map { UInt8((Int($0) * (count + 1 - step) + Int($1) * step) / (count + 1)) }
  }
}

private func detect(_ parts: [Thumbnail]..., framesPerSecond: Double = 24) -> ShotList {
  var detector = ShotDetector(framesPerSecond: framesPerSecond)
  for part in parts { detector.take(part.flatMap { $0 }) }
  return detector.finish()
}

private func cuts(_ frames: Int...) -> [Transition] { frames.map { Transition(frame: $0, kind: .cut) } }

@Suite struct ShotDetectorTests {
  private let one = scene(1)
  private let two = scene(2)

  @Test func cutsAndJumpCutsAreFoundAtTheirFrames() {
    #expect(detect(held(one), held(two, 5), held(scene(2, tile: 8))).transitions == cuts(12, 17))
    #expect(detect(held(one), held(scene(1, left: 9))).transitions == cuts(12))
  }

  /// The second part starts within a flash, a dissolve, a fade, and at a cut.
  @Test(arguments: [61, 62, 63, 80, 90, 96, 114, 120, 137]) func partsGiveWhatOnePassGives(border: Int) throws {
    let white = blank(235)
    let black = blank(16)
    let parts = [
      held(one, 60), [white, white], held(one), blends(one, two, 23), held(two), blends(two, black, 5), held(black, 6),
      blends(black, one, 5), held(one), held(two),
    ]
    let film = parts.flatMap { $0 }
    func evidence(_ frames: ArraySlice<Thumbnail>) throws -> ShotEvidence {
      var detector = ShotDetector(framesPerSecond: 24)
      detector.take(frames.flatMap { $0 })
      return try detector.evidence.encoded.withReader { try ShotEvidence(from: &$0) }
    }
    let overlap = ShotDetector(framesPerSecond: 24).warmUpFrames
    var joined = try evidence(film[..<border])
    joined.append(try evidence(film[(border - overlap)...]), overlap: overlap)
    #expect(try joined.encoded == evidence(film[...]).encoded)
    var builder = ShotListBuilder(framesPerSecond: 24)
    builder.append(joined, overlap: 0)
    let found = builder.finish().transitions
    #expect(found.map(\.kind) == [.dissolve, .fade, .cut])
  }

  @Test func blocksGiveWhatTheWholeFilmGives() {
    let black = blank(16)
    var detector = ShotDetector(framesPerSecond: 24)
    let parts = [held(one), blends(one, two, 23), held(two), blends(two, black, 5), blends(black, one, 5), held(one)]
    detector.take((parts + [held(two)]).flatMap { $0 }.flatMap { $0 })
    let scene = detector.evidence
    // Each frame of the scene meets the first border in one of these films.
    for lead in stride(from: 1, to: scene.measures.count, by: 3) {
      var film = ShotEvidence(measures: Array(repeating: scene.measures[0], count: ShotListBuilder.blockFrames - lead))
      var builder = ShotListBuilder(framesPerSecond: 24)
      builder.append(film, overlap: 0)
      for _ in 0..<(lead == 1 ? 200 : 1) {
        film.append(scene, overlap: 0)
        builder.append(scene, overlap: 0)
      }
      var whole = Timeline(framesPerSecond: 24)
      whole.measures = film.measures
      whole.dissolves = film.dissolves
      let list = builder.finish()
      #expect(list.transitions == whole.transitions() && list.transitions.count >= 3)
      #expect(list.frameCount == film.measures.count)
    }
  }

  @Test func blackBarsHideNoCut() {
    let boxed = [one, two].map { thumbnail in
      thumbnail.indices.map { $0 < 64 * 6 || (64 * 30..<64 * 36).contains($0) ? 16 : thumbnail[$0] }
    }
    #expect(detect(held(boxed[0]), held(boxed[1])).transitions == cuts(12))
  }

  @Test(arguments: [7, 23]) func aDissolveIsFoundAtItsMiddle(length: Int) throws {
    let found = detect(held(one), blends(one, two, length), held(two)).transitions
    #expect(found.map(\.kind) == [.dissolve])
    #expect(abs(try #require(found.first).frame - (12 + length / 2)) <= 2)
  }

  @Test(arguments: [16, 235] as [UInt8]) func aFadeIsOneTransition(luma: UInt8) {
    let found = detect(
      held(one), blends(one, blank(luma), 5), held(blank(luma), 3), blends(blank(luma), two, 5), held(two))
    #expect(found.transitions.map(\.kind) == [.fade])
    #expect(found.transitions.allSatisfy { (17...19).contains($0.frame) })
  }

  @Test func theFirstAndLastFadeDivideNothing() {
    let black = blank(16)
    #expect(detect([black], blends(black, one, 8), held(one), blends(one, black, 8), [black]).transitions.isEmpty)
  }

  @Test func blackBetweenTwoCutsIsAShot() {
    #expect(detect(held(one), held(blank(16)), held(two)).transitions == cuts(12, 24))
  }

  @Test func flashesAndStrobesAreNoCuts() {
    let white = blank(235)
    #expect(detect(held(one), [white, white], held(one)).transitions.isEmpty)
    #expect(detect(held(one), [white], blends(white, one, 4), held(one)).transitions.isEmpty)
    #expect(detect(held(one), (0..<12).map { $0 % 3 == 0 ? white : one }, held(one)).transitions.isEmpty)
  }

  @Test func aWhiteFrameBetweenTwoShotsIsOneCut() {
    #expect(detect(held(one), [blank(235)], held(two)).transitions == cuts(12))
  }

  @Test(arguments: [[20, 25, 17, 24, 16, 23, 20], [20, 22, 28, 38, 50, 60, 66, 68]])
  func aShakeOrAWhipPanIsNoCut(lefts: [Int]) {
    let frames = lefts.map { scene(1, left: $0) }
    #expect(detect(held(frames[0]), frames, held(frames[frames.count - 1])).transitions.isEmpty)
  }

  @Test(arguments: [24, 33, 42]) func aVeryFastPanIsNoCut(speed: Int) {
    // Animation holds each drawing, so that every step of the pan stands out from the frames around it.
    let frames = pan(1, speed: speed, count: 6).flatMap { held($0, 3) }
    #expect(detect(held(one), frames, held(frames[frames.count - 1])).transitions.isEmpty)
  }

  @Test(arguments: [24, 33, 42]) func aCutInsideAFastPanIsFound(speed: Int) {
    #expect(detect(pan(1, speed: speed), pan(2, speed: speed)).transitions == cuts(10))
    #expect(detect(pan(1, speed: speed), held(two)).transitions == cuts(10))
  }

  @Test func aPlainWallInBothShotsHidesNoCut() {
    let right = pan(1, speed: 6).map { walled($0, from: 36, luma: 110) }
    let left = pan(2, speed: 6).map { walled($0, from: 36, luma: 110) }.map {
      Thumbnail($0.prefix(64 * 36).reversed()) + $0.dropFirst(64 * 36)
    }
    #expect(detect(right, left).transitions == cuts(10))
  }

  @Test func aPanAcrossAPlainWallIsNoFade() {
    func pale(left: Int) -> Thumbnail { scene(1, left: left).enumerated().map { $0 < 64 * 36 ? $1 + 40 : $1 } }
    let frames = (0..<20).map { walled(pale(left: 4 * $0), from: 64 - 4 * $0, luma: 201) }
    #expect(detect(held(frames[0]), frames, frames.reversed(), held(frames[0])).transitions.isEmpty)
  }

  @Test func aCutAtTheStartOfAFadeIsFound() {
    let dim = blends(blank(16), one, 39).prefix(6)
    #expect(detect(held(blank(16)), Array(dim), held(two)).transitions == cuts(18))
  }

  @Test func aPanWithMotionBlurIsNoDissolve() {
    // A wide gradient, whose fine grain is blurred away while the camera moves.
    func slope(left: Int, grain: Int) -> Thumbnail {
      let luma = (0..<64 * 36).map { UInt8(40 + abs($0 % 64 + left - 60) * 2 + $0 % 2 * grain) }
      return luma + Thumbnail(repeating: 128, count: 64 * 18)
    }
    let frames = (1..<14).map { slope(left: 4 * $0, grain: 3) }
    #expect(detect(held(slope(left: 0, grain: 5)), frames, held(slope(left: 56, grain: 5))).transitions.isEmpty)
  }

  @Test(arguments: [0.1, 1, 24, 120, 0, -1, .nan, .infinity]) func nothingTraps(framesPerSecond: Double) {
    let snow = (0..<4).map { frame in (0..<ShotDetector.frameBytes).map { noise(frame << 20 + $0) } }
    var speck = blank(0)
    speck[0] = 255
    for film in [[], [one], held(blank(0), 3), snow + [blank(0), speck, blank(255), one, blank(0)]] {
      let found = detect(film, [[1, 2, 3]], framesPerSecond: framesPerSecond)
      let frames = found.transitions.map(\.frame)
      #expect(found.frameCount == film.count)
      #expect(zip([0] + frames, frames + [max(1, film.count)]).allSatisfy { $0 < $1 })
      #expect(found.shots(minFrames: 2, maxFrames: 3).flatMap(\.frames) == Array(film.indices))
    }
  }

  @Test func aShotIsMeasuredWithoutTheCutBeforeIt() {
    let shots = detect(held(one), (0..<12).map { blank(100 + $0 % 2 * 2) }).shots(minFrames: 1, maxFrames: 100)
    #expect(shots.first?.temporal == 0 && shots.first?.spatial ?? 0 > 3)
    #expect(shots.last == Shot(frames: 12..<24, spatial: 0, temporal: 2, continues: false))
  }

  @Test func shortShotsAreJoinedAndLongOnesDivided() {
    let complexities = Array(repeating: ShotList.Complexity(spatial: 1, temporal: 0), count: 100)
    let list = ShotList(transitions: cuts(3, 20, 24, 95), complexities: complexities)
    let shots = list.shots(minFrames: 10, maxFrames: 30)
    #expect(shots.map(\.frames) == [0..<20, 20..<46, 46..<73, 73..<100])
    #expect(shots.map(\.continues) == [false, false, true, true])
    #expect(list.shots(minFrames: 200, maxFrames: .max).map(\.frames) == [0..<100])
    for least in 1...40 {
      let lengths = list.shots(minFrames: least, maxFrames: 2 * least - 1).map(\.frames.count)
      #expect(lengths.reduce(0, +) == 100 && lengths.allSatisfy((least..<2 * least).contains))
    }
  }
}

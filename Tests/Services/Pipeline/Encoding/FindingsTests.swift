import Base
import Hull
import Media
import Shots
import TestWorld
import Testing

@testable import Encoding

@Suite struct FindingsTests {
  private func findings(shot: Int) -> Findings {
    var findings = Findings(packs: [PublishedFile(sha256: String(repeating: "\(shot)", count: 64), type: "pack")])
    let (place, point) = (Place(shot: shot, rendition: 1), Point(factor: 26.25, kbps: 700, vmaf: 93, size: 1))
    findings.add(
      Take(
        place: place, madeFor: 2, point: point, scores: Scores(mean: 93, harmonic: 92, firstPercentile: 80), bytes: 9,
        cpuSeconds: 1,
        scoringSeconds: 2, range: FileRange(offset: 4, count: 20)))
    (findings.planned[place], findings.cost.seconds[.scoring]) = (point, 2)
    return findings
  }

  @Test func takesKeepTheirPacksWhenFindingsAreAddedUp() {
    var sum = findings(shot: 1)
    sum += findings(shot: 2)
    #expect(sum.takes.allSatisfy { place, takes in sum.packs[takes[0].pack].sha256.hasPrefix("\(place.shot)") })
    #expect(sum.cost.seconds[.scoring] == 4 && codingProblem(of: sum) == nil)
  }

  @Test func chunksAndStretchesAreWholeShots() throws {
    var survey = Survey(try SourceInfo(ffprobe: probeAnswer))
    for frame in 0..<1500 { survey.take(line: "0, \(Survey.pictureMark), \(frame * 40_000), 40000") }
    let shots = (0..<15).map { Shot(frames: $0 * 100..<$0 * 100 + 100, spatial: 3, temporal: 1, continues: false) }
    let made = Analysis(
      survey: survey, plan: try EncodePlan(survey), shots: shots, digests: Array(0..<15), activePicture: nil)
    let analysis = try made.encoded.withReader { reader in try Analysis(from: &reader, Recipe()) }
    #expect(analysis.shots == shots && analysis.digests == made.digests && analysis.chunks == [0..<5, 5..<10, 10..<15])
    let bytes = 250 * analysis.plan.scratchBytes
    #expect(analysis.stretches(of: [0, 1, 2, 5, 7, 8], maxBytes: bytes) == [0..<2, 2..<3, 5..<6, 7..<9])
    #expect(analysis.stretches(of: [0, 1], maxBytes: -1) == [0..<1, 1..<2])
  }
}

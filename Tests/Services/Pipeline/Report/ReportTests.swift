import Base
import Testing

@testable import Media
@testable import Report

@Suite struct ReportTests {
  /// One second at 2,000 kbit/s and VMAF 88, then three at 400 and 96.
  private func report(title: String? = nil, isMeasured: Bool = true) -> Report {
    var report = Report(videoID: "film", title: title, recipe: Recipe(), rate: 25)
    report.shots = [0..<25, 25..<100].map { Report.Shot(frames: $0, spatial: 1, temporal: 1) }
    let encodes = [(250_000, 88.0), (150_000, 96)].map { bytes, vmaf in
      let scores = Scores(mean: vmaf, harmonic: vmaf, firstPercentile: vmaf - 3)
      let quality = Report.Quality(factor: 26, scores: scores, planned: vmaf, atFixedRate: 98)
      return Report.Encode(
        size: PixelSize(1280, 720), bytes: Int64(bytes), cpuSeconds: 1, probes: [1.5, 1.5],
        quality: isMeasured ? quality : nil)
    }
    let rendition = Rendition(coding: Coding(), rung: Ladder.rungs(for: PixelSize(1280, 720), rate: Rational(25))[0])
    let curve: [(kbps: Double, vmaf: Double)] = isMeasured ? [(400, 85), (1600, 97)] : []
    report.rungs = [Report.Rung(rendition, screen: Screen(size: rendition.rung.size), encodes: encodes, curve: curve)]
    report.cost = [("encoding", 4), ("scoring", 2)]
    return report
  }

  @Test func figuresGoByFrames() throws {
    #expect(report().summary == "2 shots; 720p has 800 kbit/s at VMAF 94.0")
    let json = try JSON(parsing: report().jsonParts.map { $0() }.joined())
    #expect(json["variants"]?[0]?["vmaf"]?.text == #"{"mean":94.0,"harmonic":93.87,"worst_shot":88.0}"#)
    #expect(
      json["variants"]?[0]?["shots"]?[0]?["bitrate"] == .number(2000) && json["cpu_seconds"]?["finals"] == .number(2))
  }

  @Test func aFilmsChartsAverageShotsAndItsWeakestAreListed() throws {
    var film = report()
    let encodes = film.rungs[0].encodes
    film.shots = (0..<2000).map { Report.Shot(frames: 75 * $0..<75 * ($0 + 1), spatial: 1, temporal: 1) }
    film.rungs[0].encodes = (0..<2000).map { encodes[$0 == 1600 ? 0 : 1] }
    let page = film.html
    #expect(page.contains("the mean of 9 shots") && page.contains("<th>kbit/s<tr><th>1:20:00<td>88.0"))
    #expect(page.utf8.count < 40_000 && !report().html.contains("Lowest quality"))
    film.rungs.append(film.rungs[0])
    let parts = film.jsonParts.map { $0() }
    #expect(parts.allSatisfy { $0.utf8.count < 40_000 })
    #expect(try JSON(parsing: parts.joined())["variants"]?.array?.map { $0["shots"]?.array?.count } == [2000, 2000])
  }

  /// With a second rendition. The fixed ladder gives the two 3,000 and 1,050 kbit/s, for these scores.
  private func report(fixedLadderScores scores: [Double]) -> Report {
    var report = report()
    report.rungs.append(report.rungs[0])
    report.rungs[1].rendition.rung = Ladder.rungs(for: PixelSize(1280, 720), rate: Rational(25))[1]
    for (rung, score) in scores.enumerated() {
      for shot in 0..<2 { report.rungs[rung].encodes[shot].quality?.atFixedRate = score }
    }
    return report
  }

  @Test func theSavingIsAnEstimateAtEqualQuality() throws {
    // VMAF 94 lies halfway between them on the logarithmic scale, so at the geometric mean of the bitrates.
    let report = report(fixedLadderScores: [97.5, 87])
    #expect(
      report.summary == "an estimated 55% less than the fixed ladder at equal quality (VMAF 94); 2 shots;"
        + " 720p has 800 kbit/s at VMAF 94.0")
    let json = try JSON(parsing: report.jsonParts.map { $0() }.joined())
    #expect(json["estimated_saving"]?.text == #"{"vmaf":94.0,"bitrate":800.0,"fixed_ladder_bitrate":1774.82}"#)
    #expect(report.html.contains("<div class=tiles><p><b>about 55% less</b>") && !report.html.contains("73%"))
  }

  @Test func aSavingOfNothingIsSaidInWords() {
    var report = report(fixedLadderScores: [97.5, 94])
    report.rungs[1].rendition.rung.fixedKbps = 810
    #expect(report.summary.hasPrefix("about the same bitrate as the fixed ladder at equal quality"))
    #expect(report.html.contains("<b>about the same</b>"))
  }

  @Test func qualitiesThatTheFixedLadderLacksAreComparedAtItsNearest() throws {
    let hard = try #require(report(fixedLadderScores: [93, 80]).saving)
    #expect(hard.vmaf == 93 && hard.fixedKbps.rounded() == 3000 && hard.kbps.rounded() == 800)
    let easy = try #require(report(fixedLadderScores: [99, 97]).saving)
    #expect(easy.vmaf == 97 && easy.amount == "50% more")
    #expect(report(fixedLadderScores: [99, 98]).saving == nil && report(fixedLadderScores: [80, 70]).saving == nil)
  }

  @Test func whatWasNotMeasuredIsNotSaid() {
    let fixed = report(isMeasured: false)
    #expect(fixed.summary == "2 shots; 720p has 800 kbit/s" && fixed.vmaf(ofRung: 0) == nil)
    #expect(fixed.html.ranges(of: "<svg").count == 1 && report().html.ranges(of: "<svg").count == 3)
  }

  @Test func whatPeopleHaveWrittenIsText() {
    var hostile = report(title: "</title><script>\u{301}\"&")
    hostile.remarks = [Remark(.damaged, .look, "<img src=x>")]
    #expect(!hostile.html.contains("<script") && !hostile.html.contains("<img") && hostile.html.contains("&lt;img"))
  }

  @Test func axesEndAtRoundNumbers() {
    #expect(Chart.Axis.linear("", over: [0, 3120]).ticks.map(\.label) == ["0", "1,000", "2,000", "3,000", "4,000"])
    #expect(Chart.Axis.linear("", over: [97, 97]).range == 97...98)
    #expect(Chart.Axis.logarithmic("", over: [0.2, 0.3]).share(0.2) == 0)
    #expect(Chart.Axis.time(3700).ticks.last?.label == "1:00:00")
  }
}

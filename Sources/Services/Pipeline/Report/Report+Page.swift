// The report as one HTML file that needs nothing else: no script, its pictures within it.

import Base
import Crypto
import Media

extension Report {
  /// A chart with more steps would be a solid band.
  private static let maxSteps = 240
  private static let weakestShots = 10

  /// How many shots one step of a chart averages.
  private var shotsPerStep: Int { (shots.count - 1) / Self.maxSteps + 1 }

  /// The page without its images. Append each sprite sheet's `style` to it.
  public var html: String {
    let name = (title ?? videoID).escapedForMarkup
    let ladders = rungs.indices.filter { $0 == 0 || !rungs[$0].isComparable(to: rungs[$0 - 1]) }
      .map { first in rungs.filter(rungs[first].isComparable) }
    let facts = [
      videoID, clock(seconds), "\(whole(Double(frames))) frames", recipe.profile.rawValue,
      "preset \(recipe.preset.rawValue)",
      activePicture.map { "active picture \($0)" }, recipe.protection.map { "encrypted (\($0.rawValue))" },
    ]
    return """
      <!doctype html>
      <html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
      <title>\(name): encode report</title>
      <style>\(Self.styles)</style>
      <header><h1 dir="auto">\(name)</h1>
      <p>\(facts.compactMap(\.self).joined(separator: " · ").escapedForMarkup)</p></header>
      \(tiles)\(savingNote)\(remarksList)\(ladders.map(section).joined())\(strip)\(costSection)

      """
  }

  /// Embeds a sprite sheet of `thumbnails`. A film's sheets are most of its page, so they are written one at a time.
  public static func style(ofSheet number: Int, jpeg: [UInt8]) -> String {
    "<style>.s\(number){background-image:url(data:image/jpeg;base64,\(Base64URL.padded(jpeg)))}</style>\n"
  }

  private var tiles: String {
    let (top, verdict) = (rungs[0], Verdict(remarks).rawValue)
    var tiles: [(String, String)] = []
    if let saving {
      let caption = "bitrate \(saving.amount == nil ? "as" : "than") the fixed ladder at equal quality (estimate)"
      tiles.append(("about \(saving.amount ?? "the same")", caption))
    }
    tiles.append(
      (
        whole(kbps(top)) + " kbit/s",
        "top rendition: \(top.rendition.rung.label) in \(top.rendition.coding.codec.rawValue)"
      ))
    if let vmaf = mean(top, \.scores.mean), let worst = worstShot(top) {
      tiles.append(("VMAF \(decimal(vmaf))", "worst shot: \(decimal(worst))"))
    }
    tiles.append(
      (
        "\(whole(cpuSeconds)) CPU s",
        "\(decimal(cpuSeconds / max(finalSeconds, 0.01))) times the CPU time of the published encodes"
      ))
    return "<div class=tiles>" + tiles.map { "<p><b>\($0)</b>\($1)</p>" }.joined()
      + "<p class=\(verdict)><b>\(verdict)</b>QC verdict</p></div>"
  }

  private var savingNote: String {
    guard let saving else { return "" }
    return "<p class=note>For VMAF \(whole(saving.vmaf)), the fixed ladder would need about"
      + " \(whole((saving.fixedKbps / 10).rounded() * 10)) kbit/s, against \(whole(saving.kbps)) here."
      + " It was not encoded: its quality is estimated from the trial encodes.</p>"
  }

  private var remarksList: String {
    guard !remarks.isEmpty else { return "" }
    let items = remarks.map {
      "<li class=\($0.verdict.rawValue)><b>\($0.verdict.rawValue)</b> \($0.text.escapedForMarkup)"
    }
    return "<h2>QC findings</h2><ul>\(items.joined())</ul>"
  }

  // MARK: A ladder

  private func section(_ ladder: [Rung]) -> String {
    let coding = ladder[0].rendition.coding
    let name = coding.codec.rawValue + (coding.hdr.map { ", \($0.rawValue)" } ?? "")
    let fixed = "Dashed: the fixed ladder's \(ladder[0].rendition.rung.label)"
    let screen = ladder[0].screen
    var text = "<h2>Bitrate ladder: \(name)</h2>"
    if worstShot(ladder[0]) != nil { text += "<p>Scored at \(screen.size) with the model \(screen.model).</p>" }
    text += table(ladder)
    let averaged = shotsPerStep > 1 ? "Each step is the mean of \(shotsPerStep) shots. " : ""
    text += "<h3>Bitrate, shot by shot</h3><p>\(averaged)\(fixed).</p>\(bitrateChart(ladder))"
    guard worstShot(ladder[0]) != nil else { return text }
    return text
      + "<h3>Quality, shot by shot</h3><p>\(fixed), estimated from each shot's curve.</p>\(qualityChart(ladder))"
      + (shotsPerStep > 1 ? weakest(in: ladder[0]) : "")
      + "<h3>Convex hull</h3><p>Each rendition's quality against bitrate, estimated from trial encodes. Dots show the"
      + " published renditions, as measured.</p>\(hullChart(ladder))"
  }

  private func table(_ ladder: [Rung]) -> String {
    let heads = [
      "rendition", "size", "kbit/s", "peak shot", "cap", "VMAF", "worst shot",
      "trials per shot", "fixed ladder<br>(estimated VMAF)",
    ]
    let rows = ladder.enumerated().map { number, rung in
      let planned = rung.rendition.rung
      let rates = [kbps(rung), shots.indices.map { kbps(rung, shot: $0) }.max() ?? 0, Double(planned.maxBitrateKbps)]
      let estimate = mean(rung, \.atFixedRate).map { " (\(whole($0)))" } ?? ""
      let fixed = rung.rendition.twinOf == nil ? "\(whole(Double(planned.fixedKbps))) kbit/s\(estimate)" : "–"
      let scores = [mean(rung, \.scores.mean), worstShot(rung), probes(rung)].map { $0.map(decimal) ?? "–" }
      return "<tr><th><i class=r\(number)></i>\(rung.name)"
        + (["\(planned.size)"] + rates.map(whole) + scores).map { "<td>\($0)" }.joined() + "<td>\(fixed)"
    }
    return "<div class=wide><table><tr>\(heads.map { "<th>\($0)" }.joined())\(rows.joined())</table></div>"
  }

  private func steps(_ value: (_ shot: Int) -> Double) -> [Chart.Spot] {
    stride(from: 0, to: shots.count, by: shotsPerStep).flatMap { first in
      let group = first..<min(first + shotsPerStep, shots.count)
      let frames = shots[first].frames.lowerBound..<shots[group.upperBound - 1].frames.upperBound
      let mean = group.reduce(0) { $0 + value($1) * Double(shots[$1].frames.count) } / Double(frames.count)
      return [frames.lowerBound, frames.upperBound].map { (Double($0) / rate, mean) }
    }
  }

  /// The shots that a chart's means would hide.
  private func weakest(in rung: Rung) -> String {
    let scores = rung.encodes.map { $0.quality?.scores.mean ?? 0 }
    let rows = shots.indices.sorted { scores[$0] < scores[$1] }.prefix(Self.weakestShots).map {
      "<tr><th>\(clock(Double(shots[$0].frames.lowerBound) / rate))<td>\(decimal(scores[$0]))"
        + "<td>\(whole(kbps(rung, shot: $0)))"
    }
    return "<h3>Lowest quality in \(rung.name)</h3><table><tr><th>shot<th>VMAF<th>kbit/s\(rows.joined())</table>"
  }

  private func overTime(_ lines: [[Chart.Spot]], fixed: [Chart.Spot], _ title: String, from least: Double?) -> Chart {
    let values = (lines.joined() + fixed).map(\.y) + (least.map { [$0] } ?? [])
    var chart = Chart(x: .time(seconds), y: .linear(title, over: values), height: 280)
    chart.line(fixed, "fixed")
    for (number, line) in lines.enumerated().reversed() { chart.line(line, "r\(number)") }
    return chart
  }

  private func bitrateChart(_ ladder: [Rung]) -> String {
    let fixed = Double(ladder[0].rendition.rung.fixedKbps)
    let lines = ladder.map { rung in steps { kbps(rung, shot: $0) } }
    return overTime(lines, fixed: [(0, fixed), (seconds, fixed)], "kbit/s", from: 0).svg(
      "Each rendition's bitrate over time")
  }

  private func qualityChart(_ ladder: [Rung]) -> String {
    let lines = ladder.map { rung in steps { rung.encodes[$0].quality?.scores.mean ?? 0 } }
    let fixed = steps { ladder[0].encodes[$0].quality?.atFixedRate ?? 0 }
    return overTime(lines, fixed: fixed, "VMAF", from: nil).svg("Each rendition's VMAF over time")
  }

  private func hullChart(_ ladder: [Rung]) -> String {
    let all = ladder.flatMap(\.curve)
    var chart = Chart(
      x: .logarithmic("kbit/s", over: all.map(\.kbps)), y: .linear("VMAF", over: all.map(\.vmaf)), height: 360)
    for (number, rung) in ladder.enumerated() { chart.line(rung.curve.map { ($0.kbps, $0.vmaf) }, "r\(number)") }
    for (number, rung) in ladder.enumerated() {
      chart.dot(
        (kbps(rung), mean(rung, \.scores.mean) ?? 0), "r\(number)", label: rung.name,
        isLabelBelow: ladder.contains { $0.rendition.twinOf == rung.rendition.rung })
    }
    return chart.svg("VMAF against bitrate for each rendition")
  }

  // MARK: Shots and cost

  /// In a long title, only some shots have a thumbnail.
  private var strip: String {
    guard let play = thumbnails else { return "" }
    let figures = play.frames.enumerated().map { number, frame in
      let shot = shots.lastIndex { $0.frames.lowerBound <= frame } ?? 0
      let (sheet, place) = number.quotientAndRemainder(dividingBy: play.columns * play.rows)
      let spot = [(place % play.columns, play.columns), (place / play.columns, play.rows)].map {
        decimal(Double($0) * 100 / Double(max(1, $1 - 1))) + "%"
      }
      let vmaf = rungs[0].encodes[shot].quality.map { "VMAF \(decimal($0.scores.mean))" } ?? ""
      return #"<figure><div class=s\#(sheet) style="background-position:\#(spot[0]) \#(spot[1])">"#
        + "</div><figcaption>"
        + "<b>\(clock(Double(shots[shot].frames.lowerBound) / rate))</b> \(whole(kbps(rungs[0], shot: shot))) kbit/s"
        + "<br>\(vmaf)</figcaption></figure>"
    }
    let all = "<div class=strip>\(figures.joined())</div>"
    return "<style>figure div{aspect-ratio:\(play.size.width)/\(play.size.height);"
      + "background-size:\(play.columns * 100)% \(play.rows * 100)%}</style>"
      + "<h2>Shots</h2><p>\(whole(Double(shots.count))) in total, with the figures of the top rendition."
      + " Long shots are split and short ones merged.</p>"
      + (shotsPerStep > 1 ? "<details><summary>Show \(figures.count) of them</summary>\(all)</details>" : all)
  }

  private var costSection: String {
    let parts =
      [("final encodes", finalSeconds)]
      + cost.map { $0 == "encoding" ? ("discarded trial encodes", max(0, $1 - finalSeconds)) : ($0, $1) }
    let most = max(parts.map(\.1).max() ?? 0, 0.01)
    let rows = parts.map {
      #"<tr><th>\#($0)<td>\#(decimal($1)) s<td><i class=r0 style="width:\#(decimal($1 / most * 100))%"></i>"#
    }
    return "<h2>Encoding cost</h2><table class=cost>\(rows.joined())</table>"
      + "<p>CPU time of the media tools on all nodes, excluding failed attempts."
      + " VMAF is measured on a sample of each shot's frames.</p>"
  }

  private static let styles = """
    :root{color-scheme:light dark;--ink:light-dark(#1b1d22,#e9eaee);--soft:light-dark(#5d6370,#a3a8b4);
    --line:light-dark(#e2e4e9,#2e323b);--card:light-dark(#f4f5f7,#1d2026)}
    body{font:15px/1.45 system-ui,sans-serif;color:var(--ink);background:light-dark(#fff,#131519);max-width:960px;
    margin:0 auto;padding:32px 20px 64px;overflow-wrap:anywhere}
    h1{font-size:30px;margin:0}h2{font-size:20px;margin:44px 0 8px}h3{font-size:16px;margin:28px 0 0}
    p{color:var(--soft);margin:2px 0 8px}ul{list-style:none;padding:0}li b{display:inline-block;width:3em}
    .tiles{display:grid;grid-template-columns:repeat(auto-fit,minmax(160px,1fr));gap:10px;margin-top:24px}
    .tiles p{background:var(--card);border-radius:8px;padding:12px 14px;margin:0;font-size:13px}
    .tiles b{display:block;font-size:20px;color:var(--ink)}.note{font-size:13px;margin-top:10px}
    .pass b{color:light-dark(#17794a,#58c98f)}.look b{color:light-dark(#9a6200,#f0b13e)}.hold b{color:#d9434e}
    .wide{overflow-x:auto}
    table{border-collapse:collapse;width:100%;font-variant-numeric:tabular-nums;white-space:nowrap}
    td,th{text-align:right;padding:6px 10px;border-bottom:1px solid var(--line)}th{font-weight:500;color:var(--soft)}
    th:first-child{text-align:left;padding-left:0;color:var(--ink)}
    i{display:inline-block;width:10px;height:10px;border-radius:5px;margin-right:8px;background:var(--c)}
    .cost{margin-bottom:12px}.cost td:last-child{width:60%;text-align:left}
    .r0{--c:#d9434e}.r1{--c:#e08a1e}.r2{--c:#2a9d6f}.r3{--c:#3b82d6}.r4{--c:#8e5bd0}.r5{--c:#7b8494}
    .r6{--c:#1ba3b0}.r7,.r8{--c:#b5649b}
    svg{width:100%;min-width:640px;display:block}
    text{font-size:12px;fill:var(--soft)}.name{fill:var(--ink)}.grid{stroke:var(--line)}
    polyline{fill:none;stroke:var(--c);stroke-width:1.75;stroke-linejoin:round}circle{fill:var(--c)}
    .fixed{--c:var(--soft);stroke-dasharray:5 4;stroke-width:1.25}
    .strip{display:grid;grid-template-columns:repeat(auto-fill,minmax(140px,1fr));gap:12px 8px}
    figure{margin:0}figure div{border-radius:4px}figcaption{font-size:12px;color:var(--soft);padding-top:3px}
    figcaption b{color:var(--ink)}
    """
}

// A look at what the encoder has made, as a viewer will get it: the smallest rung for black and frozen stretches, each
// programme for silence, and the default one for loudness. ffmpeg's filters measure; what is too much is decided here.

import World

public struct Inspection: Sendable {
  /// Integrated loudness in LUFS (EBU R 128) between a quiet cinema mix and loud music.
  private static let usualLoudness = -36.0 ... -8.0
  /// Films have pauses, but few so long; microseconds.
  private static let longPause: Int64 = 20_000_000
  private static let findings: [(filter: String, code: Remark.Code)] = [
    ("black", .black), ("freeze", .frozen), ("silence", .silent),
  ]

  private let plan: EncodePlan
  /// Nil for the video.
  private let audio: AudioPlan?
  /// By what was found, microseconds.
  private var since: [Remark.Code: Int64] = [:]
  private var longest: [Remark.Code: Range<Int64>] = [:]
  private var loudness: Double?

  /// - Parameter audioTrack: the number of an AAC track, or nil for the video. Of 5.1, only the centre is checked.
  public init(_ plan: EncodePlan, audioTrack: Int? = nil) {
    self.plan = plan
    audio = audioTrack.map { plan.audio[$0] }
  }

  /// The number of the video track that it looks at.
  public var rendition: Int { plan.rungs.count + plan.twinSizes.count - 1 }

  /// The run whose lines `take` reads.
  /// - Parameter input: the absolute path of its track.
  public func command(_ tools: MediaTools, input: String) -> ProcessCommand {
    var filters = "blackdetect=d=0:pix_th=0.04:pic_th=0.999,freezedetect=d=2,metadata=print:file=-"
    if let audio {
      let centre = audio.format == .surround ? "pan=mono|c0=FC," : ""
      filters = centre + (audio.isDefault ? "ebur128=metadata=1," : "") + "silencedetect=d=2,ametadata=print:file=-"
    }
    let arguments = tools.quietFFmpeg + tools.input(input) + ["-filter", filters, "-f", "null", "-"]
    return tools.command(arguments, clip: input, directory: nil, cpuSeconds: plan.budgetSeconds)
  }

  private var subject: String {
    guard let audio else { return "the video" }
    let name = "audio \(audio.source.origin) (\(audio.source.language))"
    if audio.format == .surround { return "the centre channel of \(name)" }
    return audio.isDefault ? "the audio" : name
  }

  /// Takes a line such as `lavfi.black_start=1.5`.
  public mutating func take(line: String) {
    let parts = line.split(separator: "=")
    guard parts.count == 2, let value = Double(parts[1]), abs(value) < 1e6 else { return }
    if parts[0] == "lavfi.r128.I" { loudness = value }
    for finding in Self.findings {
      if parts[0].hasSuffix(finding.filter + "_start") { since[finding.code] = Int64(max(0, value) * 1e6) }
      if parts[0].hasSuffix(finding.filter + "_end") { end(finding.code, at: Int64(value * 1e6)) }
    }
  }

  private mutating func end(_ code: Remark.Code, at time: Int64) {
    guard let start = since.removeValue(forKey: code), time - start > longest[code]?.count ?? 0 else { return }
    longest[code] = start..<time
  }

  /// A title with nothing to see is held; one that stands still may be a song with its cover.
  public consuming func remarks() -> [Remark] {
    let length = plan.timeline.length
    // A mix leaves its centre silent for whole scenes.
    let least = audio?.format == .surround ? length * 9 / 10 : min(Self.longPause, length / 2)
    var remarks = plan.audio.isEmpty ? [Remark.noAudio] : []
    for finding in Self.findings {
      end(finding.code, at: length)
      guard let found = longest[finding.code], found.count >= least else { continue }
      let text =
        "\(subject) is \(finding.code.rawValue) for \(secondsText(Int64(found.count))),"
        + " starting at \(secondsText(found.lowerBound))"
      let isHeld = finding.code == .black && found.count >= length * 9 / 10
      remarks.append(Remark(finding.code, isHeld ? .hold : .look, text, at: found.lowerBound))
    }
    // The meter says -70 of silence.
    if let loudness, loudness > -70, !Self.usualLoudness.contains(loudness) {
      remarks.append(Remark(.loudness, .look, "the loudness is \(Int(loudness.rounded())) LUFS; about -23 is usual"))
    }
    return remarks
  }
}

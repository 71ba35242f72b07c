// The runs of a conversion's tools. A published segment is decoded into the file from which `ShotCommands` encodes, so
// converted renditions have the encoder settings of any other.

import Base
import World

public struct ConversionCommands: Sendable {
  public static var framesFile: String { EncodePlan.framesFile(Coding()) }
  /// The encoder's settings do not depend on a greater length.
  private static let maxPlannedFrames = 100

  /// It has a rung for each of the conversion's outputs.
  private var plan: EncodePlan
  private let tools: MediaTools
  private let directory: String

  /// - Parameter directory: the attempt's own; absolute.
  public init(_ conversion: ConversionPlan, _ recipe: Recipe, _ tools: MediaTools, directory: String)
    throws(MediaFailure)
  {
    self.tools = tools
    self.directory = directory
    let size = conversion.source.rung.size
    let rate = conversion.rate
    let video = JSON.object([
      "index": .integer(0), "codec_type": "video", "codec_name": "h264", "width": .integer(Int64(size.width)),
      "height": .integer(Int64(size.height)), "avg_frame_rate": .string("\(rate)"),
    ])
    let description = JSON.object(["streams": .array([video]), "format": .object([])])
    var survey = Survey(try SourceInfo(ffprobe: description.text))
    let seconds = Double(min(conversion.frameCount, Self.maxPlannedFrames)) / rate.double
    survey.addEvenFrames(from: 0, lasting: Int64(seconds * 1e6), at: rate)
    plan = try EncodePlan(survey, recipe)
    plan.timescale = conversion.source.track.timescale
    plan.frameTicks = conversion.frameTicks
    plan.rungs = conversion.outputs.map(\.model.rung).map { published in
      var rung = Ladder.rungs(for: published.size, rate: rate.times(published.rateFactor))[0]
      rung.size = published.size
      rung.rateFactor = published.rateFactor
      return rung
    }
  }

  /// What one frame of the title takes in `framesFile`.
  public var frameBytes: Int64 { Int64(plan.frameBytes(Coding())) }

  /// Decodes `SegmentCommands.file` into `framesFile`. AV1's synthetic grain is left out, because H.264 would have
  /// to code it.
  public func decode(frames: Int, _ encryption: Encryption?) -> ProcessCommand {
    let size = plan.rungs[0].size
    var output = ["-vf", "scale=\(size.width):\(size.height):flags=lanczos+accurate_rnd,format=yuv420p"]
    output += ["-fps_mode", "passthrough", "-threads", "1", "-f", "rawvideo", Self.framesFile]
    let cpuSeconds = 60 + frames * Int(frameBytes) / 1_000_000
    return SegmentCommands(tools, directory: directory).decode(to: output, encryption, cpuSeconds: cpuSeconds)
  }

  /// Encodes `framesFile` into `ShotCommands.encodeFile`.
  public func encode(output: Int, frames: Int, factor: Double) -> ProcessCommand {
    let rendition = Rendition(coding: Coding(), rung: plan.rungs[output])
    return ShotCommands(plan, tools, directory: directory, rendition, frames: 0..<frames).encode(factor: factor)
  }

  /// - Returns: the size of the encode's segment.
  public func check(_ encode: TrackFile, output: Int, frames: Int) throws(MediaFailure) -> Int64 {
    try encode.check(plan, rung: plan.rungs[output], frames: frames)
  }
}

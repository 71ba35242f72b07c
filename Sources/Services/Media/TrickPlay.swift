// Thumbnails for a player's seek bar: sprite sheets, and a WebVTT index whose cues name a part of a sheet (`#xywh=`,
// W3C Media Fragments). They are key frames of a small rung, so the clip is not decoded a second time, and a thumbnail
// shows exactly where a seek lands.

import World

public struct TrickPlay: Sendable {
  /// One every ten seconds of a film of two hours.
  private static let maxThumbnails = 720
  /// A thumbnail's longer side.
  private static let maxPixels = 256
  /// A sheet has as many rows at most.
  private static let maxColumns = 6

  /// The number of the rung that they are made of.
  public let rung: Int
  public let size: PixelSize
  /// Segments from one to the next.
  public let step: Int
  /// When each is shown.
  let startMicroseconds: [Int64]
  private let endMicroseconds: Int64

  public init(_ title: PublishedTitle) {
    rung =
      title.ladders[0].last {
        max(title.videos[$0].rung.size.width, title.videos[$0].rung.size.height) >= Self.maxPixels
      } ?? 0
    let (source, track) = (title.videos[rung].rung.size, title.videos[rung].track)
    let longer = max(source.width, source.height, Self.maxPixels)
    // Even, since JPEG has one colour for two pixels.
    let fitted = { (side: Int) in max(2, (side * Self.maxPixels / longer + 1) / 2 * 2) }
    size = PixelSize(fitted(source.width), fitted(source.height))
    step = (track.segments.count - 1) / Self.maxThumbnails + 1
    startMicroseconds = stride(from: 0, to: track.segments.count, by: step).map {
      scaled(track.segments[$0].startTicks, by: 1_000_000, over: track.timescale)
    }
    endMicroseconds = title.durationMicroseconds
  }

  public var columns: Int { min(Self.maxColumns, startMicroseconds.count) }
  public var rows: Int { min(Self.maxColumns, (startMicroseconds.count - 1) / columns + 1) }

  public var sheetFiles: [String] {
    (0...(startMicroseconds.count - 1) / (columns * rows)).map { "sheet\($0 + 1).jpg" }
  }

  /// The run that writes `sheetFiles` into `directory`, and prints what `StillChoice` reads.
  /// - Parameter input: the encoder's file of `rung`; absolute, as `directory` is.
  public func sheetsCommand(_ tools: MediaTools, input: String, directory: String) -> ProcessCommand {
    let filters =
      "framestep=\(step),scale=\(size.width):\(size.height),setsar=1,\(StillChoice.filters),"
      + "\(MediaTools.jpegColours),tile=\(columns)x\(rows)"
    let output = ["-vf", filters, "-fps_mode", "passthrough", "-q:v", "5", "-threads", "1", "-bitexact", "sheet%d.jpg"]
    return tools.command(
      tools.quietFFmpeg + ["-skip_frame", "nokey", "-reinit_filter", "0"] + tools.input(input) + output, clip: input,
      directory: directory,
      cpuSeconds: 1800, wallTime: .seconds(3600))
  }

  /// - Parameter sheets: the published names of `sheetFiles`.
  public func index(sheets: [String]) -> String {
    let ends = startMicroseconds.dropFirst() + [endMicroseconds]
    let cues = zip(startMicroseconds, ends).enumerated().map { number, time in
      let (sheet, place) = number.quotientAndRemainder(dividingBy: columns * rows)
      let (x, y) = (place % columns * size.width, place / columns * size.height)
      return "\n\(Self.timestamp(time.0)) --> \(Self.timestamp(time.1))\n"
        + "\(sheets[sheet])#xywh=\(x),\(y),\(size.width),\(size.height)\n"
    }
    return "WEBVTT\n" + cues.joined()
  }

  /// `01:02:03.456`.
  private static func timestamp(_ microseconds: Int64) -> String {
    let seconds = microseconds / 1_000_000
    let parts = [seconds / 3600, seconds / 60 % 60, seconds % 60].map { $0 < 10 ? "0\($0)" : "\($0)" }
    return parts.joined(separator: ":") + decimal(microseconds / 1000 % 1000, unit: 1000).dropFirst()
  }
}

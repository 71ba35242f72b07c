// How ffmpeg reads an uploaded image.

public struct StillImage {
  public static let maxUploadBytes = 20 << 20
  /// The decoder refuses more before it allocates anything: a few kilobytes of PNG can claim gigabytes.
  public static let maxPixels = 40_000_000
  /// One frame, without the upload's metadata.
  public static let outputOptions = ["-frames:v", "1", "-map_metadata", "-1", "-threads", "1", "-bitexact"]

  public let demuxer: String

  /// Nil unless the bytes begin as a JPEG, PNG or WebP does.
  public init?(_ bytes: [UInt8]) {
    if bytes.starts(with: [0xFF, 0xD8, 0xFF]) {
      demuxer = "jpeg_pipe"
    } else if bytes.starts(with: [0x89] + "PNG".utf8) {
      demuxer = "png_pipe"
    } else if bytes.starts(with: "RIFF".utf8), bytes.dropFirst(8).starts(with: "WEBP".utf8) {
      demuxer = "webp_pipe"
    } else {
      return nil
    }
  }

  public var options: [String] { ["-xerror", "-max_pixels", "\(Self.maxPixels)", "-f", demuxer] }
}

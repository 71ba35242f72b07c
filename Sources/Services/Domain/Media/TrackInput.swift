// A published track as ffmpeg's input. Every user of a host can read a process's arguments, so the key of an encrypted
// track goes through standard input, in a script for the concat demuxer.

import Base

struct TrackInput {
  private static let formats = "mov,mp4"

  let arguments: [String]
  /// For `ProcessCommand.standardInput`.
  let script: String?

  /// - Parameters:
  ///   - path: absolute.
  ///   - key: nil for a clear track.
  init(_ tools: MediaTools, path: String, key: [UInt8]?) {
    guard let key else {
      arguments = tools.input(path, formats: Self.formats)
      script = nil
      return
    }
    arguments = [
      "-protocol_whitelist", "pipe,file", "-format_whitelist", "concat,\(Self.formats)", "-f", "concat", "-safe", "0",
      "-auto_convert", "0", "-i", "pipe:0",
    ]
    script = """
      ffconcat version 1.0
      file 'file:\(path.replacing("'", with: #"'\''"#))'
      option format_whitelist \(Self.formats)
      option decryption_key \(Hex.encode(key))

      """
  }
}

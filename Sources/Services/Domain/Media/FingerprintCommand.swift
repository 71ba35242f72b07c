// The run of ffmpeg that reduces a published audio track to what the detection of intros compares.

import World

public enum FingerprintCommand {
  /// Chromaprint's raw hashes, as little-endian 32-bit integers.
  public static let hashesFile = "hashes"
  /// The power above 300 Hz, where speech is, as little-endian 32-bit floats.
  public static let powersFile = "powers"
  public static let maxFileBytes = 4 << 20
  private static let maxCPUSeconds = 300

  /// - Parameters:
  ///   - track: an absolute path, as is `directory`.
  ///   - key: nil for a clear track.
  public static func command(
    _ tools: MediaTools, track: String, key: [UInt8]?, powersPerSecond: Int, directory: String
  ) -> ProcessCommand {
    let graph =
      "[0:a]aformat=sample_fmts=flt:sample_rates=11025:channel_layouts=mono,asplit[hashes][band];"
      + "[band]asetnsamples=8192:p=0,highpass=300,asplit,amultiply,lowpass=4:p=1,lowpass=4:p=1,"
      + "aresample=\(powersPerSecond):filter_size=2[powers]"
    let input = TrackInput(tools, path: track, key: key)
    var arguments = tools.quietFFmpeg + input.arguments + ["-filter_complex", graph]
    arguments += ["-map", "[hashes]", "-f", "chromaprint", "-fp_format", "raw", hashesFile]
    arguments += ["-map", "[powers]", "-f", "f32le", powersFile]
    var command = tools.command(arguments, clip: track, directory: directory, cpuSeconds: maxCPUSeconds)
    command.limits.fileSizeBytes = maxFileBytes
    command.standardInput = input.script
    return command
  }
}

// ffprobe's command lines. Nothing in them comes from outside but the clip's path, which is ours (an
// opaque name in the node's own directory) and carries the `file:` scheme so that it is nothing else.

import World

/// Where the tools are, and what they may use.
public struct MediaTools: Hashable, Sendable {
  /// Absolute paths, from the configuration only.
  public var ffmpegPath: String
  public var ffprobePath: String
  /// Shaka Packager's; only titles that are encrypted need it.
  public var packagerPath = ""
  /// Seconds of CPU for one encode.
  public var maxEncodeCPUSeconds: Int
  /// Wall time of one encode; nothing else that a tool does may take longer.
  public var maxEncodeTime: Duration
  /// Bytes of one output file.
  public var maxFileBytes: Int
  /// Bytes of address space of one tool.
  var maxAddressSpaceBytes: Int
  /// Nil unless a cgroup limits the node's memory.
  public var memory: ToolMemory?
  /// Added to the nice value: requests come first.
  public var nice: Int
  /// Whether the kernel enforces the whole of `sandbox`.
  public var areConfined: Bool
  /// What the node found when it started.
  public var check = ToolCheck()
  /// The demuxers that may read an input.
  private var allowedFormats = formats

  public init(
    ffmpegPath: String, ffprobePath: String, maxEncodeCPUSeconds: Int = 86_400,
    maxEncodeTime: Duration = .seconds(86_400),
    maxFileBytes: Int = 256 << 30, maxAddressSpaceBytes: Int = 16 << 30, nice: Int = 10,
    areConfined: Bool = false
  ) {
    self.ffmpegPath = ffmpegPath
    self.ffprobePath = ffprobePath
    self.maxEncodeCPUSeconds = maxEncodeCPUSeconds
    self.maxEncodeTime = maxEncodeTime
    self.maxFileBytes = maxFileBytes
    self.maxAddressSpaceBytes = maxAddressSpaceBytes
    self.nice = nice
    self.areConfined = areConfined
  }

  /// Demuxers a clip may need. What reads other files or addresses by itself (hls, dash, concat, image
  /// sequences, ...) is not among them, and text is no clip.
  static let formats =
    "mov,mp4,m4a,3gp,3g2,mj2,matroska,webm,"
    + "mpegts,mpeg,mpegvideo,avi,flv,ogg,mxf,asf,ivf,yuv4mpegpipe,nut,h264,hevc,dv"

  public var allowingAudioFiles: MediaTools { allowing("wav,w64,aiff,caf,flac,ac3,eac3,dts,truehd,aac,mp3") }
  /// That demuxer opens other files, so the package must have been checked.
  public var allowingIMF: MediaTools { allowing("imf") }

  private func allowing(_ formats: String) -> MediaTools {
    var tools = self
    tools.allowedFormats += "," + formats
    return tools
  }

  private static let systemPaths = [
    "/usr", "/bin", "/lib", "/lib64", "/etc/ld.so.cache", "/etc/localtime", "/dev/urandom", "/sys/devices/system/cpu",
  ]
  /// Filters to the only colours that JPEG has: BT.601 in full range.
  public static let jpegColours = "scale=out_color_matrix=bt601:out_range=pc,format=yuvj420p"

  /// How a small run begins: one thread, and no words but errors.
  var quietFFmpeg: [String] {
    [
      ffmpegPath, "-nostdin", "-loglevel", "error", "-y", "-threads", "1", "-filter_threads", "1",
      "-filter_complex_threads", "1",
    ]
  }

  /// What every input gets: local files only, of those formats.
  func input(_ absolutePath: String, formats: String? = nil) -> [String] {
    ["-protocol_whitelist", "file", "-format_whitelist", formats ?? allowedFormats, "-i", "file:" + absolutePath]
  }

  /// - Parameters:
  ///   - clip: what the tool reads; absolute.
  ///   - directory: where it starts, and may write.
  ///   - wallTime: nil: as long as its CPU seconds take on a busy machine.
  func command(
    _ arguments: [String], clip: String, directory: String?, cpuSeconds: Int, wallTime: Duration? = nil
  ) -> ProcessCommand {
    var command = ProcessCommand(
      arguments: arguments,
      environment: ["LC_ALL": "C", "AV_LOG_FORCE_NOCOLOR": "1", "SVT_LOG": "1"], inherited: [],
      workingDirectory: directory,
      limits: ProcessLimits(
        cpuSeconds: min(cpuSeconds, maxEncodeCPUSeconds), addressSpaceBytes: maxAddressSpaceBytes,
        fileSizeBytes: maxFileBytes, descriptors: 128,
        wallTime: min(wallTime ?? .seconds(4 * cpuSeconds), maxEncodeTime)),
      sandbox: Self.sandbox(for: arguments[0], clip: clip, directory: directory), nice: nice)
    command.limits.dataBytes = memory?.encodeBytes
    return command
  }

  /// A clip may take ffmpeg over, and ffmpeg is the same user as the node. So the kernel keeps it to its clip, a
  /// directory of its own and the system's programs, away from rows, keys and secrets.
  public static func sandbox(for program: String, clip: String, directory: String?) -> ProcessSandbox {
    let prefix = program.split(separator: "/", omittingEmptySubsequences: false).dropLast(2).joined(separator: "/")
    return ProcessSandbox(
      reading: systemPaths + [program, "\(prefix)/lib", clip],
      writing: ["/dev/null"] + (directory.map { [$0] } ?? []))
  }
}

/// The first question asked of a clip.
public enum Probe {
  private static let entries =
    "format=format_name,start_time,duration,size:format_tags=timecode:program_stream=index:"
    + "chapter=start_time,end_time:chapter_tags=title:"
    + "stream=index,codec_type,codec_name,profile,width,height,sample_aspect_ratio,pix_fmt,field_order,color_space,"
    + "color_primaries,color_transfer,color_range,r_frame_rate,avg_frame_rate,duration,nb_read_packets,channels,"
    + "channel_layout,sample_rate,has_b_frames,nb_frames,time_base,start_time:"
    + "stream_tags=language,title,name,timecode,DURATION:"
    + "stream_disposition:stream_side_data=side_data_type,rotation,dv_profile,dv_bl_signal_compatibility_id," + light
  private static let light =
    "max_content,max_average,max_luminance,min_luminance,red_x,red_y,green_x,green_y,blue_x,blue_y,white_point_x,"
    + "white_point_y"

  /// Its streams and how many packets each has, as JSON.
  /// - Parameter countsPackets: that reads the whole source.
  public static func streams(_ tools: MediaTools, input: String, sizeBytes: Int64, countsPackets: Bool = true)
    -> ProcessCommand
  {
    tools.command(
      [tools.ffprobePath, "-v", "error"] + (countsPackets ? ["-count_packets"] : [])
        + ["-show_entries", entries, "-of", "json"] + tools.input(input),
      clip: input, directory: nil, cpuSeconds: budgetSeconds(bytes: sizeBytes))
  }

  /// The side data of the first frames, which the container does not list: the mastering display, dynamic HDR metadata
  /// and captions. Nil if there is none to look for.
  public static func firstFrames(_ tools: MediaTools, input: String, of source: SourceInfo, for recipe: Recipe)
    -> ProcessCommand?
  {
    guard !source.isPackage else { return nil }
    // Reading captions decodes the whole video once more, which a quick encode cannot afford.
    let mayHaveCaptions = ["h264", "hevc", "mpeg2video"].contains(source.video.codec) && !recipe.isQuick
    guard source.video.colour.highRange == .hdr10 || mayHaveCaptions else { return nil }
    let words = ["-select_streams", "\(source.video.index)", "-read_intervals", "%+#8", "-of", "json"]
    return tools.command(
      [tools.ffprobePath, "-v", "error", "-show_entries", "frame_side_data=side_data_type," + light] + words
        + tools.input(input),
      clip: input, directory: nil, cpuSeconds: budgetSeconds(bytes: 0))
  }

  /// CPU seconds within which a slow machine has read a clip.
  static func budgetSeconds(bytes: Int64) -> Int { 30 + Int(bytes / 1_000_000) }
}

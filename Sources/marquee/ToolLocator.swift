// Where ffmpeg, ffprobe and the packager are looked for.

enum ToolLocator {
  /// The configured path; else the program beside this binary, where `Tools/build` links it; else the system's.
  static func path(_ configured: String, _ name: String) -> String {
    if !configured.isEmpty { return configured }
    let neighbour = "\(Files.folder(of: Files.link("/proc/self/exe") ?? "/"))/\(name)"
    return Files.exists(neighbour) ? neighbour : "/usr/bin/\(name)"
  }
}

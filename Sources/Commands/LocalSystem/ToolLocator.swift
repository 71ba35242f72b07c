// Where ffmpeg, ffprobe and the packager are looked for, and where `marquee tools install` puts them.

import Glibc

public enum ToolLocator {
  /// The configured path; else the program in the first folder of the search path that has it; else the system's.
  public static func path(_ configured: String, _ name: String) -> String {
    if !configured.isEmpty { return configured }
    return searchPath.map { "\($0)/\(name)" }.first(where: Files.exists) ?? "/usr/bin/\(name)"
  }

  /// The installation's folder if this user may write there, else the user's own.
  public static var installFolder: String? {
    if let sharedFolder, Files.canCreate(in: sharedFolder) { return sharedFolder }
    return userFolder
  }

  /// `Tools/build` links the tools beside the binary, and these come first. In a `bin` folder the binary's neighbours
  /// are the distribution's programs, so there they come last.
  private static var searchPath: [String] {
    let folders = sharedFolder == nil ? [binaryFolder, userFolder] : [userFolder, sharedFolder, binaryFolder]
    return folders.compactMap(\.self)
  }

  private static var binaryFolder: String { Files.folder(of: Files.link("/proc/self/exe") ?? "/") }

  /// PREFIX/lib/marquee/tools, if the binary is in PREFIX/bin.
  private static var sharedFolder: String? {
    binaryFolder.hasSuffix("/bin") ? "\(binaryFolder.dropLast("/bin".count))/lib/marquee/tools" : nil
  }

  private static var userFolder: String? {
    let data = absolutePath(in: "XDG_DATA_HOME") ?? absolutePath(in: "HOME").map { "\($0)/.local/share" }
    return data.map { "\($0)/marquee/tools" }
  }

  private static func absolutePath(in variable: String) -> String? {
    guard let value = unsafe getenv(variable) else { return nil }
    let path = unsafe String(cString: value)
    return path.hasPrefix("/") ? path : nil
  }
}

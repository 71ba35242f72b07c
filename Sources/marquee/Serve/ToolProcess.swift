// How a node starts ffmpeg. A clip may take ffmpeg over, and ffmpeg is the same user as the node: so the kernel keeps
// it to its clip, a directory of its own and the system's programs, away from rows, keys and secrets.
//
//     marquee tool CLIP DIRECTORY PROGRAM ARGUMENT…

import Loop
import Media

enum ToolProcess {
  /// No command of its own: what comes behind it is not looked at.
  static let word = "tool"
  /// Begins a tool's command line (`MediaTools.launcher`).
  static let launcher = ["/proc/self/exe", word]
  private static let system = [
    "/usr", "/bin", "/lib", "/lib64", "/etc/ld.so.cache", "/etc/localtime", "/dev/urandom", "/sys/devices/system/cpu",
  ]
  private static let failedStatus = MediaTools.notStartedStatus

  /// Becomes the tool; returns where it cannot.
  static func run(_ words: [String]) -> Int32 {
    guard words.count > 2 else { return failedStatus }
    let program = words[2]
    let libraries = "\(Files.folder(of: Files.folder(of: program)))/lib"
    let number = Confinement.become(
      Array(words[2...]), reading: system + [program, libraries, words[0]],
      writing: ["/dev/null"] + (words[1].isEmpty ? [] : [words[1]]))
    Marquee.complain("\(program) cannot be started: \(Files.reason(number))")
    return failedStatus
  }
}

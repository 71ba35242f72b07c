// Runs a program in the sandbox that a node gives ffmpeg, to try that sandbox by hand.
//
//     marquee tool CLIP DIRECTORY PROGRAM ARGUMENT…

import CLI
import LocalSystem
import Loop
import Media
import World

public enum ToolProcess {
  /// No command of its own: what comes behind it is not looked at.
  public static let word = "tool"

  /// Becomes the tool; returns where it cannot.
  public static func run(_ words: [String]) -> Int32 {
    guard words.count > 2 else { return ProcessSandbox.failedStatus }
    let program = words[2]
    let sandbox = MediaTools.sandbox(for: program, clip: words[0], directory: words[1].isEmpty ? nil : words[1])
    let number = Confinement.become(Array(words[2...]), in: sandbox)
    Console.complain("\(program) cannot be started: \(Files.reason(number))")
    return ProcessSandbox.failedStatus
  }
}

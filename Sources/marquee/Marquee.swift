// The command line's entry: finds the command, checks its words, runs it. Errors are one sentence on standard error;
// the exit status is 0, 1 for work that failed, 64 for words that make no sense (EX_USAGE of sysexits.h).

import CLI
import Data
import Glibc
import LocalSystem
import Nodetool
import Serve

@main
struct Marquee {
  private static let usageStatus: Int32 = 64

  static func main() {
    // A reader that went away ends a write with an error, not this process.
    signal(SIGPIPE, SIG_IGN)
    // Rows, configurations and logs are for who runs the node alone.
    umask(0o077)
    Console.reserveDescriptors()
    CrashReports.install()
    let words = Array(CommandLine.arguments.dropFirst())
    // A simulated run must be the same on every machine.
    if words.first == "sim" { TimeZone.useFixedRules() }
    let status = NodetoolProgram.isNamed(by: CommandLine.arguments.first) ? NodetoolProgram.run(words) : run(words)
    guard let failure = Console.outputFailure else { exit(status) }
    Console.complain("the output is incomplete: \(failure)")
    exit(max(status, 1))
  }

  /// Runs a command by its words and returns the exit status.
  static func run(_ words: [String]) -> Int32 {
    guard let first = words.first else {
      Console.out(Help.overview)
      return usageStatus
    }
    if first == ToolProcess.word { return ToolProcess.run(Array(words.dropFirst())) }
    if ["--help", "-h"].contains(first) { return help([]) }
    if first == "--version" { return run(["version"]) }
    guard let (command, rest) = Command.find(words) else {
      Console.complain(unknown(words))
      return usageStatus
    }
    if rest.contains("--help") || rest.contains("-h") { return help(command.words) }
    do {
      let arguments = try Arguments.parse(rest, positions: command.positions, options: command.options)
      return try command.run(arguments)
    } catch let failure as UsageFailure {
      Console.complain("\(command.name): \(failure.message)")
      Console.complain("run `marquee help \(command.name)` for usage")
      return usageStatus
    } catch let failure as CommandFailure {
      Console.complain("\(command.name): \(failure.message)")
      return failure.status
    } catch {
      Console.complain("\(command.name): \(error)")
      return 1
    }
  }

  /// What to say of words that are no command: what there is instead.
  static func unknown(_ words: [String]) -> String {
    let words = words.map { String($0.prefix(100)) }
    let given = words.prefix { !$0.hasPrefix("-") }.prefix(2).joined(separator: " ")
    let group = Command.all.filter { $0.words.count > 1 && $0.words.first == words.first }
    if let name = words.first, !group.isEmpty {
      let wrong = given == name ? "\(name) requires a subcommand" : "unknown command \(given)"
      return "\(wrong); choose one of: \(group.map { $0.words[1] }.joined(separator: ", "))"
    }
    if let answer = words.first.flatMap(NodetoolEquivalents.answer) { return answer }
    let near = Command.all.map(\.name).min { distance($0, given) < distance($1, given) }
    var meant = Command.all.filter { $0.words.dropFirst().first == words.first }.map(\.name)
    if let near, distance(near, given) <= 2 { meant = [near] }
    let hint = meant.isEmpty ? "" : " (did you mean \(meant.joined(separator: " or "))?)"
    return "unknown command \(words.first ?? "")\(hint); see `marquee help`"
  }

  /// The overview, a command's usage, or that of each command of a group.
  static func help(_ words: [String]) -> Int32 {
    if words.isEmpty {
      Console.out(Help.overview)
      return 0
    }
    // A command's name may come as one word.
    let words = words.flatMap { $0.split(separator: " ").map(String.init) }
    let commands = Command.all.filter { $0.words.starts(with: words) || $0.words == words }
    guard !commands.isEmpty else {
      Console.complain("help: \(unknown(words))")
      return usageStatus
    }
    Console.out(commands.map(\.usage).joined(separator: "\n"))
    return 0
  }
}

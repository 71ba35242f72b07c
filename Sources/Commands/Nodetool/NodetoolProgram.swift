// The binary under the name `marquee-nodetool`: runs one of nodetool's verbs, and exits as nodetool does, with 1 for a
// wrong command line or an unreachable node and with 2 for an operation that failed.

import CLI

/// The node could not be asked at all.
struct NodetoolConnectionFailure: Error {
  var message: String
}

public enum NodetoolProgram {
  /// - Parameter path: the first word of the command line.
  public static func isNamed(by path: String?) -> Bool {
    ["marquee-nodetool", "nodetool"].contains(path?.split(separator: "/").last ?? "")
  }

  /// - Returns: the exit status.
  public static func run(_ words: [String]) -> Int32 {
    do {
      let invocation = try NodetoolInvocation(words)
      guard let verb = invocation.verb, !invocation.has(.help) else {
        Console.out(invocation.verb?.usage ?? overview)
        return 0
      }
      Console.out(try verb.run(invocation).map { $0 + "\n" }.joined())
      return 0
    } catch let failure as UsageFailure {
      Console.error("nodetool: \(failure.message)\nSee 'nodetool help' or 'nodetool help <command>'.\n")
      return 1
    } catch let failure as NodetoolConnectionFailure {
      Console.error("nodetool: \(failure.message)\n")
      return 1
    } catch {
      Console.error("error: \(error)\n")
      return 2
    }
  }

  private static var overview: String {
    let verbs = NodetoolVerb.all.sorted { $0.name < $1.name }.map { ($0.name, $0.summary) }
    return "usage: nodetool [OPTIONS] COMMAND [ARGUMENTS]\n\nCommands:\n" + TextTable.definitions(verbs)
      + "\nOptions (also from MARQUEE_* variables or `marquee context`):\n" + NodetoolOption.list(NodetoolOption.global)
      + "\n`marquee help nodetool` lists the equivalents of the other commands.\n"
  }
}

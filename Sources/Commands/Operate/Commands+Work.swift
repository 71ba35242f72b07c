// `marquee work`: the work of a node, and pausing background jobs.

import Base
import CLI
import Connect
import Web
import World

extension Command {
  public static var workCommands: [Command] {
    [
      .remote(
        ["work", "list"], "Lists a node's background jobs, repairs and streams, and the open encodes.", listJobs),
      .remote(
        ["work", "pause"], "Pauses a background job on all nodes, until it is resumed.", positions: ["NAME"],
        notes: "A round that has begun runs to its end. The pause lasts through restarts."
      ) { try pause($0, .put, outcome: "paused") },
      .remote(["work", "resume"], "Resumes a paused background job.", positions: ["NAME"]) {
        try pause($0, .delete, outcome: "resumed")
      },
    ]
  }

  private static func listJobs(_ arguments: Arguments) throws -> CommandResult {
    let json = try operate(.get, "/jobs", arguments, "the jobs")
    let list = WorkList(response: json)
    let rows = list.jobs.map { item in
      let progress = item.total.map { "\(item.done ?? 0)/\($0)" } ?? ""
      return [
        item.kind.rawValue, item.name, item.state.rawValue, progress, item.failures.map { "\($0)" } ?? "",
        item.detail ?? "",
      ]
    }
    for problem in list.problems { Console.error("warning: the list is incomplete: \(problem)\n") }
    return CommandResult(
      json, lines: TextTable.lines([["KIND", "NAME", "STATE", "PROGRESS", "FAILURES", "DETAIL"]] + rows))
  }

  private static func pause(_ arguments: Arguments, _ method: FetchMethod, outcome: String) throws -> CommandResult {
    let name = arguments.words[0]
    _ = try operate(method, "/jobs/\(inPath(name))/pause", arguments, "the job")
    return CommandResult(.object([JSON.Member(outcome, .string(name))]), "\(outcome): \(name)")
  }
}

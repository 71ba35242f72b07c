// `marquee work`: the work of a node, and pausing background jobs.

import CLI
import Connect
import Web

extension Command {
  public static var workCommands: [Command] {
    [
      JobService.list.command(
        "the jobs", summary: "Lists a node's background jobs, repairs and streams, and the open encodes."
      ) { jobTable(try $0.send()) },
      JobService.pause.command(
        "the job", notes: "A round that has begun runs to its end. The pause lasts through restarts."
      ) {
        try $0.send()
        return CommandResult("paused", $0[0], "paused: \($0[0])")
      },
      JobService.resume.command("the job") {
        try $0.send()
        return CommandResult("resumed", $0[0], "resumed: \($0[0])")
      },
    ]
  }

  private static func jobTable(_ answer: OperationCall<NoContent, WorkList>.Answer) -> CommandResult {
    let list = answer.value
    let rows = list.jobs.map { item in
      let progress = item.total.map { "\(item.done ?? 0)/\($0)" } ?? ""
      return [
        item.kind.rawValue, item.name, item.state.rawValue, progress, item.failures.map { "\($0)" } ?? "",
        item.detail ?? "",
      ]
    }
    for problem in list.problems { Console.error("warning: the list is incomplete: \(problem)\n") }
    return CommandResult(
      answer.json, lines: TextTable.lines([["KIND", "NAME", "STATE", "PROGRESS", "FAILURES", "DETAIL"]] + rows))
  }
}

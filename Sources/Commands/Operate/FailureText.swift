// The output of `marquee failures`.

import Base
import CLI
import Text
import Web

enum FailureText {
  static func lines(_ report: FailureReport) -> [String] {
    var lines = report.failures.flatMap(describe)
    let total = report.nodes.reduce(0) { $0 + $1.matchCount }
    if total == 0 { lines.append("No failed request was found.") }
    if total > report.failures.count {
      lines.append("These are the newest \(report.failures.count) of \(total). Use --limit for more.")
    }
    for node in report.nodes {
      if let problem = node.problem { lines.append("\(node.address) could not be asked. \(problem)") }
      if total == 0, let since = node.sinceMilliseconds {
        lines.append("\(node.address) has recorded failures since its start at \(TextTable.time(since)).")
      }
      for dropped in node.dropped {
        lines.append(
          "\(node.address) has dropped \(TextTable.counted(dropped.count, "failure")) up to"
            + " \(TextTable.time(dropped.untilMilliseconds)): \(dropped.operation) \(dropped.status) \(dropped.problem)"
        )
      }
    }
    return lines.map { $0.escapingControlsAndLayout }
  }

  private static func describe(_ failure: FailureReport.Failure) -> [String] {
    let route = failure.route.isEmpty ? "(no route)" : failure.route
    var lines = [
      "\(TextTable.time(failure.atMilliseconds))  \(failure.node)  \(failure.method) \(route)",
      "  request   \(failure.requestID)",
    ]
    if let account = failure.account { lines.append("  account   \(account)") }
    let problem = failure.problem.isEmpty ? "" : " (\(failure.problem))"
    lines.append("  status    \(failure.status)\(problem) after \(failure.durationMilliseconds) ms")
    lines.append("  cause     \(failure.cause)")
    if !failure.replicas.isEmpty { lines.append("  replicas  \(failure.replicas.joined(separator: "; "))") }
    return lines + [""]
  }
}

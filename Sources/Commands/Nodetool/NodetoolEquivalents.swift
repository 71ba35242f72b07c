// For who comes from Cassandra: what nodetool's commands are called here. A name that Marquee does not have answers
// with the command that does the same, or says that nothing does yet.

import Base
import CLI

/// One of nodetool's commands, or several that have one answer.
struct NodetoolRow {
  var names: [String]
  /// What to do instead, or why nothing is needed or possible.
  var ours: String

  init(_ names: String, _ ours: String) {
    self.names = names.split(separator: " ").map(String.init)
    self.ours = ours
  }
}

public enum NodetoolEquivalents {
  private static let metrics = "curl http://127.0.0.1:10000/metrics"
  private static let notYet = "not implemented yet"

  static let rows = [
    NodetoolRow("status info gossipinfo describecluster", "marquee status"),
    NodetoolRow("ring describering", "marquee ring"),
    NodetoolRow("version", "marquee version"),
    NodetoolRow("help", "marquee help"),
    NodetoolRow("stopdaemon", "marquee cluster stop N, or SIGTERM"),
    NodetoolRow("drain disablegossip", "marquee-nodetool drain"),
    NodetoolRow("reloadssl", "automatic, or send SIGHUP"),
    NodetoolRow("tablestats cfstats", "marquee-nodetool tablestats"),
    NodetoolRow("tablehistograms cfhistograms", "marquee-nodetool tablehistograms"),
    NodetoolRow("toppartitions", "curl http://127.0.0.1:10000/partitions"),
    NodetoolRow("tpstats gcstats compactionhistory statushandoff", metrics),
    NodetoolRow("compact garbagecollect", "marquee compact (also automatic)"),
    NodetoolRow("upgradesstables", "automatic"),
    NodetoolRow(
      "flush cleanup proxyhistograms netstats compactionstats getendpoints refreshsizeestimates disablebinary"
        + " enablebinary statusbinary disableautocompaction enableautocompaction statusautocompaction"
        + " getlogginglevels setlogginglevel clientstats", "the same command of marquee-nodetool"),
    NodetoolRow("decommission", "marquee decommission"),
    NodetoolRow("removenode assassinate", "marquee removenode"),
    NodetoolRow("bootstrap", "marquee cluster add"),
    NodetoolRow("rebuild", "ALTER KEYSPACE streams to the new replicas"),
    NodetoolRow("repair", "marquee repair (also automatic)"),
    NodetoolRow("scrub verify", "automatic, or marquee storage check"),
    NodetoolRow("viewbuildstatus", "marquee index list"),
    NodetoolRow("rebuild_index", "marquee index verify"),
    NodetoolRow("move", notYet),
    NodetoolRow("snapshot", "marquee snapshot take"),
    NodetoolRow("listsnapshots", "marquee snapshot list"),
    NodetoolRow("clearsnapshot", "marquee snapshot clear"),
    NodetoolRow("import refresh", "marquee snapshot restore"),
    NodetoolRow("settraceprobability truncatehints", notYet),
  ]

  /// What to say to who asks for one of nodetool's commands; nil for other words.
  public static func answer(to name: String) -> String? {
    rows.first { $0.names.contains(name) }.map { "nodetool \(name) in Marquee: \($0.ours)" }
  }

  /// What is here, each with what it is called there.
  public static var text: String { TextTable.definitions(rows.map { ($0.ours, $0.names.joined(separator: ", ")) }) }

  /// - Parameter name: nil for all commands.
  public static func json(of name: String?) -> JSON {
    let entries = rows.flatMap { row in
      row.names.filter { name == nil || $0 == name }.map {
        JSON.object(["name": .string($0), "equivalent": .string(row.ours)])
      }
    }
    return .object(["commands": .array(entries)])
  }
}

// The options with which a restore and an export choose a table and a time.

import CLI
import LocalSystem
import Restoring
import World

extension OptionRule {
  public static let backupTime = OptionRule(
    name: "--at", value: "TIME",
    help: "Such as 2027-01-31T14:05:00Z, or \"10m ago\". The default is the newest second.")
  public static let backupHistory = OptionRule(
    name: "--history", value: "ID", help: "The default is the newest history that has the time.")
}

extension Arguments {
  /// The value of `--table`.
  public func backupTable() throws(UsageFailure) -> TableName {
    let given = text("--table") ?? ""
    guard let names = try? Command.exactNames([given]), names.count == 2 else {
      throw UsageFailure(message: "--table must be KEYSPACE.TABLE, not \"\(given)\"")
    }
    return TableName(keyspace: names[0], table: names[1])
  }

  /// The value of `--at`, since 1970.
  public func backupMilliseconds() throws -> Int64? {
    try text(OptionRule.backupTime.name).map {
      try BackupTime.milliseconds($0, now: try RealLoop.run { $0.clock.wallMilliseconds })
    }
  }
}

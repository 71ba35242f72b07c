// The commands, each with its usage; `help` prints what stands here.

/// One command of the binary.
struct Command {
  /// `["cluster", "up"]`.
  var words: [String]
  var summary: String
  /// Names of the words that follow; `[NAME]` may be left out.
  var positions: [String] = []
  var options: [OptionRule] = []
  /// More to know, below the options.
  var notes = ""
  /// Does it; returns the exit status.
  var run: (Arguments) throws -> Int32

  var name: String { words.joined(separator: " ") }

  /// Whether it takes all of `OptionRule.connection`.
  var connects: Bool { OptionRule.connection.allSatisfy { shared in options.contains { $0.name == shared.name } } }

  /// The options other than those that all connecting commands share.
  var ownOptions: [OptionRule] {
    connects ? options.filter { option in !OptionRule.connection.contains { $0.name == option.name } } : options
  }

  /// `marquee cluster kill N [--directory DIR]`.
  var synopsis: String {
    let flags = ownOptions.map { $0.isRequired ? $0.synopsis : "[\($0.synopsis)]" }
    return (["marquee", name] + positions + flags + (connects ? ["[connection options]"] : [])).joined(separator: " ")
  }

  var usage: String {
    var text = "usage: \(synopsis)\n\n" + TextTable.wrapped("", summary)
    if !ownOptions.isEmpty { text += "\n" + Self.list(ownOptions) }
    if !notes.isEmpty { text += "\n" }
    for line in notes.split(separator: "\n", omittingEmptySubsequences: false) where !notes.isEmpty {
      text += line.count <= TextTable.columns ? line + "\n" : TextTable.wrapped("", String(line))
    }
    if connects {
      text +=
        "\nConnection options (also from MARQUEE_* variables or `marquee context`):\n"
        + Self.list(OptionRule.connection)
    }
    return text
  }

  private static func list(_ options: [OptionRule]) -> String {
    TextTable.definitions(options.map { ($0.synopsis, $0.help) })
  }

  /// The command that the words begin with, and the words left over.
  static func find(_ words: [String]) -> (command: Command, rest: [String])? {
    for command in all.sorted(by: { $0.words.count > $1.words.count }) where words.starts(with: command.words) {
      return (command, Array(words.dropFirst(command.words.count)))
    }
    return nil
  }

  static var all: [Command] {
    nodeCommands + storageCommands + hostCommands + clusterCommands + operatorCommands + upgradeCommands
      + [printSchemaCommand] + workCommands + repairCommands + backupCommands + contextCommands + credentialsCommands
      + accountCommands + customerCommands
      + billingCommands + priceCommands + licenceCommands + filterCommands + contentCommands + catalogCommands
      + indexCommands + migrateCommands + searchCommands + snapshotCommands
      + recommendCommands + viewingCommands + reportCommands + collectionCommands + storefrontCommands
      + simulatorCommands + scaleCommands
      + edgeCommands + deliveryCommands + staffCommands + twinCommands + [drillCommand, sizeCommand]
      + launchCommands + installCommands + otherCommands + helpCommands
  }
}

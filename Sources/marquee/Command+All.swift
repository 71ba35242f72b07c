// The list of all commands.

import CLI
import Connect
import Edges
import Install
import Measure
import Nodetool
import Operate
import Platform
import Publish
import Serve
import Support
import Web

extension Command {
  /// The command that the words begin with, and the words left over.
  static func find(_ words: [String]) -> (command: Command, rest: [String])? {
    for command in all.sorted(by: { $0.words.count > $1.words.count }) where words.starts(with: command.words) {
      return (command, Array(words.dropFirst(command.words.count)))
    }
    return nil
  }

  private static var declaredCommands: [Command] { Platform.commands.map { $0.defaultCommand } }

  static var all: [Command] {
    nodeCommands + storageCommands + hostCommands + clusterCommands + operatorCommands + upgradeCommands
      + [printSchemaCommand] + workCommands + repairCommands + backupCommands + [BackupExportCommand.command]
      + contextCommands + credentialsCommands + accountCommands + customerCommands
      + billingCommands + priceCommands + licenceCommands + filterCommands + [auditCommand] + contentCommands + [
        failuresCommand, abrCommand,
      ]
      + catalogCommands
      + indexCommands + migrateCommands + searchCommands + snapshotCommands
      + recommendCommands + viewingCommands + reportCommands + collectionCommands + storefrontCommands
      + simulatorCommands + scaleCommands
      + edgeCommands + deliveryCommands + staffCommands + twinCommands + [drillCommand, sizeCommand]
      + launchCommands + installCommands + declaredCommands
      + otherCommands + helpCommands
  }
}

// `marquee billing differences` and `marquee billing resolve`.

import Base
import Billing
import CLI
import Connect
import Web

extension Command {
  static var differenceCommands: [Command] {
    [
      BillingService.comparisonStatus.command("billing") { given in
        let status = try given.sendToBilling().value
        let groups = Dictionary(grouping: status.differences) { "\($0.text)\n\($0.remedy)" }
        let parts = groups.sorted { $0.key < $1.key }.map { advice, items in
          let rows = items.map {
            [$0.id, TextTable.time($0.foundMilliseconds), $0.account?.description ?? "-", $0.providerID ?? "-"]
          }
          return ([advice] + TextTable.lines([["ID", "FOUND", "ACCOUNT", "AT STRIPE"]] + rows)).joined(separator: "\n")
        }
        return CommandResult(status.json, parts.isEmpty ? "no differences are open" : parts.joined(separator: "\n\n"))
      },
      BillingService.resolveDifference.command("billing") { CommandResult(try $0.sendToBilling().json, "resolved") },
    ]
  }
}

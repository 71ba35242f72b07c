// `marquee billing differences` and `marquee billing resolve`.

import Base
import Billing
import CLI
import Connect
import Web
import World

extension Command {
  static var differenceCommands: [Command] {
    let otherProduct = OptionRule(
      name: "--other-product", help: "The Stripe subscription is for another product, so Marquee may charge beside it.")
    return [
      .remote(["billing", "differences"], "Lists what staff have to decide about payments.") { arguments in
        let status = try comparison(.get, arguments)
        let groups = Dictionary(grouping: status.differences) { "\($0.text)\n\($0.remedy)" }
        let parts = groups.sorted { $0.key < $1.key }.map { advice, items in
          let rows = items.map {
            [$0.id, TextTable.time($0.foundMilliseconds), $0.account?.description ?? "-", $0.providerID ?? "-"]
          }
          return ([advice] + TextTable.lines([["ID", "FOUND", "ACCOUNT", "AT STRIPE"]] + rows)).joined(separator: "\n")
        }
        return CommandResult(status.json, parts.isEmpty ? "no differences are open" : parts.joined(separator: "\n\n"))
      },
      .remote(
        ["billing", "resolve"], "Closes a difference that you have dealt with.", positions: ["ID"],
        options: [otherProduct]
      ) { arguments in
        var body = DifferenceResolution.blank
        body.isOtherProduct = arguments.has(otherProduct.name)
        let path = "/differences/\(inPath(arguments.words[0]))/resolution"
        return CommandResult(try billing(.put, path, arguments, body.requestJSON, scope: "support"), "resolved")
      },
    ]
  }

  static func comparison(_ method: FetchMethod, _ arguments: Arguments) throws -> ComparisonStatus {
    ComparisonStatus(response: try billing(method, "/comparison", arguments, nil, scope: "support"))
  }
}

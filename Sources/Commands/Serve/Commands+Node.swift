// `marquee serve` runs one node; `marquee config` prints a configuration to begin with, and checks one.

import Base
import CLI
import Configure
import LocalSystem
import Node

extension OptionRule {
  static let withHost = OptionRule(
    name: "--with-host", help: "Joins together with the other nodes of host_addresses. marquee host up passes it.")
}

extension Command {
  public static var nodeCommands: [Command] {
    [
      Command(
        words: ["serve"], summary: "Runs one node in the foreground. SIGTERM drains and stops it.",
        options: [
          .configuration,
          OptionRule(name: "--replace", value: "NODE", help: "Replaces the dead node with this host ID or IP address."),
          .hostAddress, .withHost,
        ],
        notes: "`marquee config` prints a commented configuration to start from.",
        run: { arguments in
          ReloadSignal.hold()
          let path = Files.absolute(arguments.text("--config") ?? "")
          let address = arguments.text("--address")
          var configuration = try ConfigurationReader.load(path, address: address)
          if let note = ConfigurationReader.encodingNote(ofFile: path) { Console.complain("warning: \(note)") }
          configuration.replacedNode = arguments.text("--replace")
          if arguments.has(OptionRule.withHost.name) {
            configuration.machineAddresses = try ConfigurationReader.read(file: path).hostAddresses
            try HostCommands.check(replaced: configuration.replacedNode)
          }
          return NodeProcess.run(configuration, options: arguments.nodeOptions) {
            try ConfigurationReader.load(path, address: address)
          }
        }),
      .reporting(
        ["config"], "Prints a commented configuration with the defaults.",
        notes: "With --json, describes every key: its type, allowed values and default."
      ) { _ in CommandResult(ConfigurationFile.defaults.keysJSON(of: .node), ConfigurationFile.sample) },
      .reporting(
        ["config", "check"], "Validates a node's or an edge's configuration file.", positions: ["FILE"],
        notes:
          "Also loads the secrets, certificates and other files that it names, so run it as the node's user. It"
          + " opens no port and changes nothing. Exits with 1 if there is a problem."
      ) { ConfigurationCheck(path: Files.absolute($0.words[0])).result },
      BugReport.command,
    ]
  }
}

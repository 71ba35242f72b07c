// Commands that set a machine up.

extension Command {
  static var installCommands: [Command] { [] }
}

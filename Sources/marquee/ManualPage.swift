// marquee(1) in roff, generated from the command and configuration tables.

import Base
import CLI
import Configure

enum ManualPage {
  static var text: String {
    var lines = [
      ".TH MARQUEE 1 \"\" \"marquee \(Release.version)\" \"Marquee Manual\"", ".nh", ".ad l", ".SH NAME",
      "marquee \\- \(escaped(Help.tagline))", ".SH SYNOPSIS", "\\fBmarquee\\fR \\fICOMMAND\\fR [\\fIOPTIONS\\fR]",
      ".SH CONNECTION OPTIONS",
      escaped(
        "Commands that talk to a node take each setting from its flag, its environment variable, the current context"
          + " or its default, in that order."
      ),
    ]
    lines += OptionRule.connection.flatMap { item($0.synopsis, $0.help) }
    for group in Help.groups { lines += [".SH \(group.title.uppercased())"] + group.commands.flatMap(section) }
    lines.append(".SH CONFIGURATION KEYS")
    lines += ConfigurationKey.all.flatMap { item($0.path, $0.comment) }
    lines.append(".SH ENVIRONMENT")
    for setting in ConnectionSetting.allCases {
      if let variable = setting.variable { lines += item(variable, setting.option.help) }
    }
    lines += item("MARQUEE_CONTEXT", OptionRule.context.help)
    lines += item("MARQUEE_TOKEN", "A token from marquee staff sign-in, used instead of the token secret.")
    lines +=
      [".SH FILES"] + item("~/.config/marquee/contexts.json", "Saved contexts. XDG_CONFIG_HOME replaces ~/.config.")
    lines +=
      [".SH EXIT STATUS"] + item("0", "Success.") + item("1", "The command failed, or its check found a problem.")
    lines += item("2", "The request was rejected, and retrying will not help.") + item("64", "Invalid arguments.")
    return lines.joined(separator: "\n")
  }

  private static func section(_ command: Command) -> [String] {
    var lines = [".SS \(escaped(command.name))", escaped(command.synopsis), ".PP", escaped(command.summary)]
    lines += command.ownOptions.flatMap { item($0.synopsis, $0.help) }
    var isInExample = false
    for line in command.notes.split(separator: "\n") {
      // Indented lines are examples or tables, and keep their layout.
      let isExample = line.hasPrefix("  ")
      if isInExample, !isExample { lines.append(".fi") }
      if !isInExample || !isExample { lines.append(".PP") }
      if isExample, !isInExample { lines.append(".nf") }
      lines.append(escaped(String(line)))
      isInExample = isExample
    }
    return isInExample ? lines + [".fi"] : lines
  }

  private static func item(_ term: String, _ text: String) -> [String] {
    [".TP", "\\fB\(escaped(term))\\fR", escaped(text)]
  }

  private static func escaped(_ text: String) -> String {
    let glyphs: [Character: String] = ["\\": "\\e", "-": "\\-", "'": "\\(aq", "`": "\\(ga", "~": "\\(ti"]
    return (text.hasPrefix(".") ? "\\&" : "") + text.map { glyphs[$0] ?? String($0) }.joined()
  }
}

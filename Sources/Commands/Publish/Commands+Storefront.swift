// `marquee storefront`: what visitors see without an account.

import Base
import CLI
import Connect
import Storefront
import Web

extension Command {
  public static var storefrontCommands: [Command] {
    [
      StorefrontService.getSettings.command(
        "the storefront", summary: "Shows whether visitors see titles and prices without an account."
      ) { storefrontResult(try $0.send().json) },
      .remote(
        ["storefront", "on"], "Shows titles, trailers and prices to visitors without an account.",
        options: [
          OptionRule(name: "--indexing", value: "on|off", help: "Whether search engines may list the pages."),
          OptionRule(
            name: "--default-country", value: "XX",
            help: "Whose prices a visitor from an unknown country sees. With none, the price book's first."),
        ], notes: "Options that are not given keep their values."
      ) { try setStorefront(isOn: true, $0) },
      .remote(["storefront", "off"], "Shows visitors only the sign-in page.") { try setStorefront(isOn: false, $0) },
    ]
  }

  private static func setStorefront(isOn: Bool, _ arguments: Arguments) throws -> CommandResult {
    let indexing = arguments.text("--indexing")
    if let indexing, !["on", "off"].contains(indexing) {
      throw UsageFailure(message: "--indexing must be on or off, not \(indexing)")
    }
    var settings = try StorefrontService.getSettings.call().send("the storefront", arguments).value
    settings.isOn = isOn
    if let indexing { settings.allowsIndexing = indexing == "on" }
    if let country = arguments.text("--default-country") {
      settings.defaultCountry = country == "none" ? nil : country.uppercased()
    }
    return storefrontResult(
      try StorefrontService.putSettings.call(input: settings).send("the storefront", arguments).json)
  }

  private static func storefrontResult(_ answer: JSON) -> CommandResult {
    let settings = StorefrontSettings(response: answer)
    let rows = [
      ["storefront", settings.isOn ? "on" : "off"], ["indexing", settings.allowsIndexing ? "on" : "off"],
      ["default country", settings.defaultCountry ?? "the price book's first"],
    ]
    return CommandResult(answer, lines: TextTable.lines(rows))
  }
}

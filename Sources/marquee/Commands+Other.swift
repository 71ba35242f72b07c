// `marquee token`, `version`, `nodetool`.

import Base
import CLI
import Connect
import Crypto
import LocalSystem
import Nodetool
import Serve
import World

extension Command {
  private static let scopes = ["content", "licensing", "support", "operations", "metrics"]

  static var otherCommands: [Command] {
    [
      .reporting(
        ["token"], "Creates a bearer token (HS256) for the HTTP API or the admin listener.",
        options: [
          OptionRule(name: "--user", value: "UUID", help: "The account that the token is for. Optional with --scope."),
          OptionRule(
            name: "--scope", value: "LIST", help: "What the token permits: \(scopes.joined(separator: ", "))."),
          OptionRule(name: "--hours", value: "N", help: "How long the token is valid (default: 24)."),
          ConnectionSetting.secretFile.option, .context,
        ],
        notes:
          "The scope metrics permits only GET /metrics. For Prometheus:\n  marquee token --scope metrics --hours"
          + " 8760 > metrics-token",
        token),
      .reporting(["version"], "Prints the version, the commit, and the newest data format and feature level.") { _ in
        CommandResult(Release.json, lines: Release.lines)
      },
      .reporting(
        ["nodetool"], "Shows the equivalent of a nodetool command.", positions: ["[COMMAND]"],
        notes:
          "For scripts, marquee-nodetool runs the everyday commands with Cassandra's flags and output.\n\n"
          + "Each equivalent, followed by the nodetool commands that it replaces:\n\n"
          + "\(NodetoolEquivalents.text.dropLast())"
      ) { arguments in
        guard let name = arguments.words.first else {
          return CommandResult(NodetoolEquivalents.json(of: nil), NodetoolEquivalents.text)
        }
        guard let answer = NodetoolEquivalents.answer(to: name) else {
          throw CommandFailure("unknown nodetool command \(name); see `marquee help nodetool`")
        }
        return CommandResult(NodetoolEquivalents.json(of: name), answer)
      },
    ]
  }

  private static func token(_ arguments: Arguments) throws -> CommandResult {
    let wanted = (arguments.text("--scope") ?? "").split { $0 == " " || $0 == "," }.map(String.init)
    if let unknown = wanted.first(where: { !scopes.contains($0) }) {
      throw UsageFailure(message: "unknown scope \(unknown); choose from: \(scopes.joined(separator: ", "))")
    }
    var subject = Identity.person
    if let text = arguments.text("--user") {
      guard let user = UUID(text) else { throw UsageFailure(message: "--user must be a UUID, not \(text)") }
      subject = "\(user)"
    } else if wanted.isEmpty {
      throw UsageFailure(message: "pass --user UUID for a viewer's token, or --scope for a staff or metrics token")
    }
    let hours = try arguments.integer("--hours", in: 1...24 * 366, default: 24)
    let bearerTokens = try BearerTokens(secretFile: ConnectionSettings(arguments).secretFile)
    let now = try RealLoop.run { world in world.clock.wallSeconds }
    let expiry = now + Int64(hours) * 3600
    let token = bearerTokens.mint(
      BearerClaims(
        subject: subject, audience: BearerTokens.apiAudience, issuedAt: now, expiresAt: expiry, scopes: wanted))
    return CommandResult(
      .object([
        "access_token": .string(token), "subject": .string(subject), "scopes": .strings(wanted),
        "expires_at_ms": .integer(expiry * 1000),
      ]), token)
  }
}

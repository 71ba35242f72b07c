// `marquee token`, `version`, `help`.

import Base
import Crypto
import World

extension Command {
  static var usualSecretFile: String { Files.absolute(".marquee/token-secret") }
  static let secretFile = OptionRule(
    name: "--secret-file", value: "FILE", help: "the cluster's token secret (default: .marquee/token-secret)")

  static var otherCommands: [Command] {
    [
      Command(
        words: ["token"], summary: "mints a bearer token (HS256) for a user of the HTTP API",
        options: [
          OptionRule(name: "--user", value: "UUID", help: "whose token it is", isRequired: true), secretFile,
          OptionRule(name: "--hours", value: "N", help: "how long it is good for (default: 24)"),
          OptionRule(name: "--scope", value: "WORDS", help: "what it permits besides, such as content"),
        ],
        run: token),
      Command(
        words: ["version"], summary: "prints the version, the commit, and the newest data format and feature level",
        run: { _ in
          print("marquee \(Marquee.version)")
          print("commit \(Marquee.commit)")
          print("format \(FeatureLevel.newest) (opens formats 1 to \(FeatureLevel.newest))")
          print(
            "level \(FeatureLevel.newest) (runs at feature levels \(FeatureLevel.initial) to \(FeatureLevel.newest))")
          return 0
        }),
      Command(
        words: ["nodetool"], summary: "says what one of nodetool's commands is called here", positions: ["[COMMAND]"],
        notes: "Here, and what it is to nodetool:\n\n\(Nodetool.text.dropLast())",
        run: { arguments in
          guard let name = arguments.words.first else { return Marquee.help(["nodetool"]) }
          guard let answer = Nodetool.answer(to: name) else {
            throw CommandFailure("\(name) is none of the names that are known; marquee help nodetool lists them")
          }
          print(answer)
          return 0
        }),
      Command(
        words: ["help"], summary: "lists the commands, or says more about one", positions: ["[COMMAND]", "[WORD]"],
        run: { Marquee.help($0.words) }),
    ]
  }

  private static func token(_ arguments: Arguments) throws -> Int32 {
    let text = arguments.text("--user") ?? ""
    guard let user = UUID(text) else { throw UsageFailure(message: "--user wants a UUID, not \(text)") }
    let hours = try arguments.integer("--hours", in: 1...24 * 366, default: 24)
    let scopes = (arguments.text("--scope") ?? "").split(separator: " ").map(String.init)
    let bearerTokens = try bearerTokens(arguments)
    let now = try RealLoop.run { world in world.clock.wallSeconds }
    print(
      bearerTokens.mint(
        BearerClaims(
          subject: "\(user)", audience: BearerTokens.apiAudience, issuedAt: now,
          expiresAt: now + Int64(hours) * 3600, scopes: scopes)))
    return 0
  }

  /// Mints under the secret that the words name.
  static func bearerTokens(_ arguments: Arguments) throws -> BearerTokens {
    try bearerTokens(secretFile: arguments.text("--secret-file").map(Files.absolute) ?? usualSecretFile)
  }

  static func bearerTokens(secretFile path: String) throws -> BearerTokens {
    guard Files.exists(path) else {
      throw CommandFailure("\(path) is not there: --secret-file names the token-secret in the cluster's directory")
    }
    guard let bearerTokens = BearerTokens(secret: try ConfigurationReader.secret(at: path)) else {
      throw CommandFailure("\(path) is too short for a secret")
    }
    return bearerTokens
  }
}

// The options of `marquee init` for billing, email, backup and the CDN. Each sets one key of the configuration.

import Base
import Billing
import CLI
import Configure
import Delivery
import LocalSystem
import Node
import Serve
import Web

struct ServiceOptions {
  private struct Option {
    let rule: OptionRule
    let key: String
    /// The option without which this one means nothing.
    let parent: String?

    init(_ name: String, _ value: String, key: String, needs parent: String? = nil, _ help: String) {
      rule = OptionRule(name: name, value: value, help: help)
      self.key = key
      self.parent = parent
    }

    /// Its copy's name in the cluster's folders, if it names a file.
    var fileName: String? { rule.value == "FILE" ? String(rule.name.dropFirst(2).dropLast("-file".count)) : nil }
  }

  private static let varnishFile = "varnish.vcl"
  private static let originSecretFile = "cdn-origin-secret"
  private static let options = [
    Option("--billing", "PROVIDER", key: "billing.provider", "The payment provider: stripe, or test for a rehearsal."),
    Option("--stripe-key-file", "FILE", key: "billing.key_file", needs: "--billing", "Stripe's secret key."),
    Option(
      "--stripe-webhook-file", "FILE", key: "billing.webhook_secret_file", needs: "--billing",
      "The signing secret of Stripe's webhook."),
    Option("--mail-url", "URL", key: "mail.url", "The mail server, such as smtp://smtp.example.org:587."),
    Option("--mail-from", "ADDRESS", key: "mail.from", needs: "--mail-url", "The sender of all emails."),
    Option("--mail-user", "NAME", key: "mail.user", needs: "--mail-url", "The user at the mail server."),
    Option("--mail-password-file", "FILE", key: "mail.password_file", needs: "--mail-user", "That user's password."),
    Option("--backup", "TARGET", key: "backup.target", "s3://BUCKET/FOLDER or a shared folder. Its key is generated."),
    Option("--s3-region", "REGION", key: "backup.s3_region", needs: "--backup", "That bucket's region."),
    Option("--s3-endpoint", "URL", key: "backup.s3_endpoint", needs: "--backup", "Its server, unless that is Amazon."),
    Option(
      "--s3-credentials-file", "FILE", key: "backup.s3_credentials_file", needs: "--backup",
      "Its keys, as the line ACCESS_KEY:SECRET_KEY."),
    Option("--cdn", "PROVIDER", key: "cdn.provider", needs: "--public-url", "cloudfront, bunny or varnish."),
    Option("--cdn-url", "URL", key: "cdn.url", needs: "--cdn", "Where viewers reach the CDN."),
    Option(
      "--cdn-key-file", "FILE", key: "cdn.key_file", needs: "--cdn", "The key that signs URLs. Optional for Varnish."),
    Option("--cdn-key-id", "ID", key: "cdn.key_id", needs: "--cdn", "The ID of CloudFront's public key."),
  ]

  /// An option, with this value or with any, needs another.
  private static let requirements: [(option: String, value: String?, needed: String)] = [
    ("--billing", "stripe", "--stripe-key-file"), ("--billing", "stripe", "--stripe-webhook-file"),
    ("--mail-url", nil, "--mail-from"), ("--mail-user", nil, "--mail-password-file"), ("--cdn", nil, "--cdn-url"),
  ]

  private static let free = OptionRule(name: "--free", help: "Sells no plans: anybody who signs up can watch.")

  static var rules: [OptionRule] { [free] + options.map(\.rule) }

  /// By key.
  private var values: [String: String] = [:]
  /// By file name.
  private var secrets: [String: String] = [:]

  private let isFree: Bool

  var offersPlans: Bool { isFree || values["billing.provider"] != nil }

  /// Varnish reaches the nodes only by plain HTTP.
  var hasVarnish: Bool { values["cdn.provider"] == CDNSettings.Provider.varnish.rawValue }

  init(_ arguments: Arguments) throws {
    isFree = arguments.has(Self.free.name)
    if isFree, arguments.has("--billing") { throw UsageFailure(message: "pass either --free or --billing") }
    for option in Self.options {
      guard let text = try arguments.line(option.rule.name, called: "a value") else { continue }
      if let parent = option.parent, !arguments.has(parent) {
        throw UsageFailure(message: "\(option.rule.name) needs \(parent)")
      }
      values[option.key] = option.fileName ?? text
      if let name = option.fileName { secrets[name] = try Self.text(ofSecret: text, option: option.rule.name) }
    }
    for (option, value, needed) in Self.requirements where !arguments.has(needed) {
      guard let given = arguments.text(option), value == nil || value == given else { continue }
      throw UsageFailure(message: "\(option)\(value.map { " \($0)" } ?? "") needs \(needed)")
    }
    if values["backup.target"] != nil { try generate("backup-key", for: "backup.key_file") }
    if values["cdn.provider"] != nil { try generate(Self.originSecretFile, for: "cdn.origin_secret_file") }
    if hasVarnish, values["cdn.key_file"] == nil { try generate("cdn-key", for: "cdn.key_file") }
  }

  /// As UTF-8, however it was saved.
  static func text(ofSecret path: String, option: String) throws(CommandFailure) -> String {
    let bytes: [UInt8]
    do { bytes = try Files.unmarked(path, maxBytes: SecretFile.maxBytes) } catch {
      // The value may be the secret itself.
      throw CommandFailure(
        "\(option) must name a file with the secret: \((error as? FileFailure)?.reason ?? "\(error)")")
    }
    guard let text = String(validating: bytes, as: UTF8.self), !text.allSatisfy(\.isWhitespace) else {
      throw CommandFailure("\(option): \(path) is empty or not text. Save the secret in it as UTF-8.")
    }
    return text
  }

  private mutating func generate(_ name: String, for key: String) throws {
    values[key] = name
    secrets[name] = Hex.encode(try Files.randomBytes(32)) + "\n"
  }

  /// Sets the keys, writes their files into the operator's folder, and checks both as a node would.
  func apply(to template: inout ConfigurationFile, in folder: String, nodes: [String]) throws {
    template.values.services[BillingSettings.self].isFree = isFree
    for key in ConfigurationKey.all {
      guard let value = values[key.path] else { continue }
      if case .choice(let path, let names) = key.kind {
        let choices = names.filter { $0 != "none" }
        guard choices.contains(value) else {
          throw UsageFailure(message: Self.inOptions("\(key.path) takes one of \(choices.joined(separator: ", "))"))
        }
        template[keyPath: path] = value
      }
      if case .text(let path) = key.kind { template[keyPath: path] = value }
    }
    for (name, text) in secrets { try Files.write(text, to: "\(folder)/\(name)", mode: 0o600) }
    do { try ConfigurationCheck.check(services: template.withAbsoluteServiceFiles(in: folder).values.services) } catch {
      throw CommandFailure(Self.inOptions("\(error)".replacing(folder + "/", with: "")))
    }
    if hasVarnish { try Files.write(varnishText(nodes: nodes), to: "\(folder)/\(Self.varnishFile)", mode: 0o600) }
  }

  private static func inOptions(_ message: String) -> String {
    options.reduce(message.replacing("listen.public_url", with: "--public-url")) {
      $0.replacing($1.key, with: $1.rule.name)
    }
  }

  private func varnishText(nodes: [String]) -> String {
    var text = DeployFile.varnish.text(listing: nodes)
    for (header, key) in [("Marquee-Key", "cdn.key_file"), (CDNService.secretHeader, "cdn.origin_secret_file")] {
      let secret = secrets[values[key] ?? ""]?.filter { !$0.isWhitespace } ?? ""
      text.replace(#"\#(header) = "";"#, with: #"\#(header) = "\#(secret)";"#)
    }
    return text
  }

  /// What the operator has yet to do.
  func notes(operatorFolder folder: String) -> [String] {
    if hasVarnish { return ["\(folder)/\(Self.varnishFile): Varnish's file, with its keys"] }
    guard values["cdn.provider"] != nil else { return [] }
    return ["\(folder)/\(Self.originSecretFile): have the CDN send it in the header \(CDNService.secretHeader)"]
  }
}

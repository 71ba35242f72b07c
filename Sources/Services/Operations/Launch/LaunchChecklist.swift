// What a service still lacks before it can open.

import Branding
import Web

/// What the checklist needs to know of the other services, and of this node's configuration.
public struct LaunchFacts {
  public enum Payments { case none, test, real }
  public enum Backup {
    case none, external, starting
    case failing(String)
    case restorable
  }

  public var payments = Payments.none
  public var withholdsPlans = false
  public var hasPrices = false
  public var mailURL = ""
  public var backup = Backup.none
  public var publicOrigin: String?
  public var hasPlayableTitle = false

  public init() {}
}

public struct LaunchChecklist: APIObject {
  public struct Item: APIObject {
    public static var blank: Self { Self() }
    var id = ""
    public var name = ""
    public var isDone = false
    public var detail = ""
    public var remedy: String?

    public mutating func list(_ field: inout APIFields) {
      field("id", &id)
      field("name", &name)
      field("is_done", &isDone)
      field("detail", &detail)
      field("remedy", &remedy, "What to do. Absent once it is done.")
    }
  }

  public static var blank: Self { Self() }
  public var isReady = false
  public var items: [Item] = []

  public mutating func list(_ field: inout APIFields) {
    field("is_ready", &isReady)
    field("items", &items)
  }
}

extension LaunchChecklist {
  private struct Finding {
    let detail: String
    let remedy: String?

    init(_ detail: String, remedy: String? = nil) {
      self.detail = detail
      self.remedy = remedy
    }
  }

  init(_ brand: Brand, _ facts: LaunchFacts) {
    add("identity", "Identity", Self.identity(brand.identity))
    add("legal", "Legal pages", Self.legal(brand.legalVersions))
    add("prices", "Prices", Self.prices(facts))
    add("payments", "Payment provider", Self.payments(facts))
    add("email", "Email", Self.email(facts.mailURL))
    add("backup", "Backup", Self.backup(facts.backup))
    add("public_url", "Public URL", Self.publicURL(facts.publicOrigin))
    let noTitle = Finding(
      "No live title can be played now.", remedy: "Upload a video in the editors' desk, and publish it.")
    add("title", "A playable title", facts.hasPlayableTitle ? Finding("A live title has video.") : noTitle)
    isReady = items.allSatisfy(\.isDone)
  }

  private mutating func add(_ id: String, _ name: String, _ found: Finding) {
    items.append(Item(id: id, name: name, isDone: found.remedy == nil, detail: found.detail, remedy: found.remedy))
  }

  private static func identity(_ identity: Identity) -> Finding {
    guard identity.isNamed else {
      return Finding("The service has no name.", remedy: "Run `marquee brand set --name NAME`.")
    }
    return Finding("Viewers see \(identity.name), \(identity.logo == nil ? "without a" : "with its") logo.")
  }

  private static func legal(_ versions: [String: Int64]) -> Finding {
    let missing = LegalPage.allCases.map(\.rawValue).filter { versions[$0] == nil }
    guard let first = missing.first else { return Finding("Terms, privacy and contact are published.") }
    return Finding(
      "Not published: \(missing.joined(separator: ", ")).", remedy: "Run `marquee legal publish \(first) FILE`.")
  }

  private static func prices(_ facts: LaunchFacts) -> Finding {
    if facts.hasPrices { return Finding("Your prices are published.") }
    let first = facts.payments == .none ? "Set a payment provider, then publish" : "Publish"
    return Finding("You have published no prices.", remedy: "\(first) your plans in the desk.")
  }

  private static func payments(_ facts: LaunchFacts) -> Finding {
    let remedy = "Set `billing.provider` to `stripe` on every node."
    switch facts.payments {
    case .none where facts.withholdsPlans:
      return Finding(
        "There is none, so new accounts get no plan.", remedy: "\(remedy) For a free service, set `billing.free`.")
    case .none: return Finding("There is none, so everybody watches for free.", remedy: remedy)
    case .test: return Finding("The test provider charges no money.", remedy: remedy)
    case .real: return Finding("Stripe is configured.")
    }
  }

  private static func email(_ url: String) -> Finding {
    if url.hasPrefix("smtp") { return Finding("A mail server is configured.") }
    return Finding(
      url.isEmpty ? "No email is sent, so nobody can reset a password." : "Email is only written to a folder.",
      remedy: "Set `mail.url` to an SMTP server on every node.")
  }

  private static func backup(_ backup: LaunchFacts.Backup) -> Finding {
    let look = "Run `marquee status` to follow it."
    switch backup {
    case .none: return Finding("Continuous backup is off.", remedy: "Set `backup.target` on every node.")
    case .external: return Finding("Not checked: the external store has its own backups.")
    case .starting: return Finding("The first backup has not finished.", remedy: look)
    case .failing(let problem): return Finding("It has a problem: \(problem)", remedy: look)
    case .restorable: return Finding("Continuous backup has a restore point.")
    }
  }

  private static func publicURL(_ origin: String?) -> Finding {
    let remedy = "Set `listen.public_url` to an HTTPS URL on every node."
    guard let origin else { return Finding("None is set.", remedy: remedy) }
    return origin.hasPrefix("https:") ? Finding(origin) : Finding("\(origin) does not use TLS.", remedy: remedy)
  }
}

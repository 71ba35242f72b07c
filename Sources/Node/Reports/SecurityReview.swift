// What a stranger could do to a node as it is configured: the admin endpoint tells it under `/security`, `marquee
// doctor` lays it out. Cluster/docs/threat-model.md, "Listeners", says what each listener lets in.

import Base
import Web
import World

public struct SecurityReview: Equatable, Sendable {
  public enum State: String, CaseIterable, APIValue, Sendable {
    case good
    /// It depends on what stands around the node.
    case look
    /// A stranger gets in.
    case open
    /// The node cannot do work that it is configured for.
    case fail

    fileprivate init(_ severity: ServiceFinding.Severity) {
      self =
        switch severity {
        case .good: .good
        case .warning: .look
        case .failure: .fail
        case .exposure: .open
        }
    }
  }

  public struct Finding: Equatable, Sendable {
    public var state: State
    /// The door, or what else is meant.
    public var subject: String
    /// What is so.
    public var text: String
    /// What to do; empty where nothing is to be done.
    public var remedy: String
  }

  public private(set) var findings: [Finding] = []

  init(_ configuration: Configuration, services: [ServiceFinding], store: StoreReport? = nil) {
    let listen = configuration.listen
    look(at: "cql", listen.cql) { Self.cql(configuration) }
    if let closed = listen.closedCQL {
      let remedy = "to open it, \(Configuration.Listen.openingCQL)"
      add("cql at \(closed)", (.look, "closed, because clients need not authenticate", remedy))
    }
    look(at: "http", listen.http.port == 0 ? (listen.https ?? listen.http) : listen.http) { Self.http(listen) }
    look(at: "internode", listen.internode) { Self.internode(configuration) }
    look(at: "admin", listen.admin) {
      configuration.adminSecurity == .plain
        ? (
          .look, "operators' tokens are sent unencrypted",
          "enable admin_encryption_options, or set listen.admin_address: 127.0.0.1"
        )
        : (.good, "requires a token, over TLS", "")
    }
    if configuration.authoritySharedWithClients != nil {
      add(
        "certificates",
        (.open, "any client certificate is accepted as a node's", "give server_encryption_options a ca of its own"))
    }
    let proxyRemedy = "list IP addresses or ranges, such as 10.0.1.0/24, in listen.http_proxies"
    for entry in configuration.unusableProxies { add("proxies", (.look, "\(entry) matches no proxy", proxyRemedy)) }
    if configuration.proxy.publicOrigin != nil, listen.httpProxies.isEmpty {
      add(
        "proxies",
        (.look, "none is trusted, so viewers share a rate limit and their countries are unknown", proxyRemedy))
    }
    if configuration.allowsWeakPasswords {
      add("passwords", (.look, "roles may have passwords that are easy to guess", "set allow_weak_passwords: false"))
    }
    if let store, !store.findings.contains(where: \.isFailure) {
      add(ExternalReview.subject, (.good, store.summary, ""))
    }
    for finding in services { add(finding.subject, (State(finding.severity), finding.text, finding.remedy)) }
  }

  private typealias Answer = (state: State, text: String, remedy: String)

  private mutating func look(at door: String, _ endpoint: Endpoint, _ answer: () -> Answer) {
    let isLoopback = InternetAddress.isLoopback(endpoint.host)
    add("\(door) at \(endpoint)", isLoopback ? (.good, "reachable only from this machine", "") : answer())
  }

  private mutating func add(_ subject: String, _ answer: Answer) {
    findings.append(Finding(state: answer.state, subject: subject, text: answer.text, remedy: answer.remedy))
  }

  private static func http(_ listen: Configuration.Listen) -> Answer {
    if listen.http.port == 0 { return (.good, "accepts only HTTPS", "") }
    guard listen.https != nil else {
      return (
        .look, "tokens and media are sent unencrypted", "set listen.https_port, or put a TLS proxy in front of it"
      )
    }
    let closing = listen.media == nil ? "set listen.media_port, and then http_port: 0" : "set listen.http_port: 0"
    return (.look, "accepts plain HTTP as well as https_port", "\(closing), or restrict it with a firewall")
  }

  private static func cql(_ configuration: Configuration) -> Answer {
    if case .tls(let settings) = configuration.clientSecurity {
      if !settings.authorityFile.isEmpty { return (.good, "requires a client certificate", "") }
      if configuration.authentication == .password { return (.good, "requires a password, over TLS", "") }
    }
    return configuration.authentication == .password
      ? (.look, "passwords and data are sent unencrypted", "set client_encryption_options")
      : (
        .open, "any client can read and change every table",
        "set authenticator: PasswordAuthenticator and credentials_file (create it with marquee credentials set)"
      )
  }

  private static func internode(_ configuration: Configuration) -> Answer {
    if case .tls(let settings) = configuration.internodeSecurity {
      return settings.checksHost
        ? (.good, "requires the connecting node's own certificate", "")
        : (.look, "any node's certificate can impersonate another node", "set require_endpoint_verification: true")
    }
    return configuration.clusterSecret.isEmpty
      ? (.open, "any client can join as a node", "set cluster_secret_file, the same on every node")
      : (.look, "data is sent unencrypted between nodes", "set server_encryption_options")
  }
}

extension SecurityReview: APIObject {
  public static let blank = SecurityReview(findings: [])

  private init(findings: [Finding]) { self.findings = findings }

  /// Nil for JSON of another shape.
  public init?(_ json: JSON) {
    guard json["findings"]?.array != nil else { return nil }
    self.init(response: json)
  }

  public static func apiValue(_ json: JSON) -> Self? { Self(json) }

  public mutating func list(_ field: inout APIFields) { field("findings", &findings) }
}

extension SecurityReview.Finding: APIObject {
  /// A state that only a newer release knows must not pass for harmless.
  public static let blank = Self(state: .fail, subject: "", text: "", remedy: "")

  public mutating func list(_ field: inout APIFields) {
    field("state", &state)
    field("subject", &subject)
    field("text", &text)
    field("remedy", &remedy, "Empty if no action is needed.")
  }
}

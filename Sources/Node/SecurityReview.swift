// What a stranger could do to a node as it is configured: the admin endpoint tells it under `/security`, `marquee
// doctor` lays it out. Sources/THREATS.md says what each door lets in.

import Base
import Media
import World

public struct SecurityReview: Equatable, Sendable {
  /// The path of the admin endpoint.
  public static let path = "/security"

  public enum State: String, Sendable {
    case good
    /// It depends on what stands around the node.
    case look
    /// A stranger gets in.
    case open
    /// The node cannot do work that it is configured for.
    case fail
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

  /// - Parameter areToolsConfined: see `MediaTools`.
  init(_ configuration: Configuration, areToolsConfined: Bool, tools: ToolCheck = ToolCheck()) {
    let listen = configuration.listen
    look(at: "cql", listen.cql) { Self.cql(configuration) }
    look(at: "http", listen.http) {
      listen.https == nil
        ? (
          .look, "tokens and films travel in the open",
          "set listen.https_port, or put a proxy that speaks TLS before it"
        )
        : (.look, "it is open beside https_port", "let only nodes and operators reach it")
    }
    look(at: "internode", listen.internode) { Self.internode(configuration) }
    look(at: "admin", listen.admin) {
      (.look, "operators' tokens travel in the open", "set listen.admin_address: 127.0.0.1")
    }
    if case .tls(let clients) = configuration.clientSecurity, case .tls(let nodes) = configuration.internodeSecurity,
      !clients.authorityFile.isEmpty, clients.authorityFile == nodes.authorityFile
    {
      add("certificates", (.open, "each client's passes for a node's", "set another ca in client_encryption_options"))
    }
    if configuration.billing.provider == .test {
      add("billing", (.look, "anybody gets any plan for a test card", "set billing.provider: stripe"))
    }
    if configuration.encoding.workers > 0, !areToolsConfined {
      let remedy = "use a kernel with Landlock (Linux 5.13), or set encoding.workers: 0"
      add("ffmpeg", (.look, "a clip that takes it over can read the node's files", remedy))
    }
    if let problem = tools.encoderProblem {
      add("encoding", (.fail, problem, "\(ToolCheck.remedy), or set encoding.workers: 0"))
    } else if let problem = tools.packagerProblem {
      add("encrypting titles", (.look, problem, ToolCheck.remedy))
    }
  }

  private typealias Answer = (state: State, text: String, remedy: String)

  private mutating func look(at door: String, _ endpoint: Endpoint, _ answer: () -> Answer) {
    let isLoopback = InternetAddress.isLoopback(endpoint.host)
    add("\(door) at \(endpoint)", isLoopback ? (.good, "only this machine reaches it", "") : answer())
  }

  private mutating func add(_ subject: String, _ answer: Answer) {
    findings.append(Finding(state: answer.state, subject: subject, text: answer.text, remedy: answer.remedy))
  }

  private static func cql(_ configuration: Configuration) -> Answer {
    if case .tls(let settings) = configuration.clientSecurity {
      if !settings.authorityFile.isEmpty { return (.good, "it asks for a certificate", "") }
      if configuration.authentication == .password { return (.good, "it asks for a password, under TLS", "") }
    }
    return configuration.authentication == .password
      ? (.look, "passwords and rows travel in the open", "set client_encryption_options")
      : (
        .open, "whoever reaches it reads and changes every table",
        "set authenticator: PasswordAuthenticator, and credentials_file (marquee credentials set makes one)"
      )
  }

  private static func internode(_ configuration: Configuration) -> Answer {
    if case .tls(let settings) = configuration.internodeSecurity {
      return settings.checksHost
        ? (.good, "it asks for the certificate of the node that connects", "")
        : (.look, "each node's certificate passes for any node's", "set require_endpoint_verification: true")
    }
    return configuration.clusterSecret.isEmpty
      ? (.open, "whoever reaches it is a node", "set cluster_secret_file, the same on every node")
      : (.look, "rows travel in the open between nodes", "set server_encryption_options")
  }

  // MARK: JSON

  var json: JSON {
    .object([
      "findings": .array(
        findings.map {
          .object([
            "state": .string($0.state.rawValue), "subject": .string($0.subject), "text": .string($0.text),
            "remedy": .string($0.remedy),
          ])
        })
    ])
  }

  /// Nil for anything else than what `json` makes.
  public init?(_ json: JSON) {
    guard let array = json["findings"]?.array else { return nil }
    for each in array {
      guard let state = (each["state"]?.string).flatMap(State.init), let subject = each["subject"]?.string,
        let text = each["text"]?.string, let remedy = each["remedy"]?.string
      else { return nil }
      findings.append(Finding(state: state, subject: subject, text: text, remedy: remedy))
    }
  }
}

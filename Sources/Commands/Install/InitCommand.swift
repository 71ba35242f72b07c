// `marquee init`: its options, and what it prints.

import Base
import CLI
import Connect
import LocalSystem
import Web

enum InitCommand {
  private static let defaultDirectory = "marquee-cluster"
  private static let defaultDataDirectory = "/var/lib/marquee/data"

  private static let hostOptions = [
    OptionRule(
      name: "--hosts", value: "LIST", help: "IP addresses or host names, separated by commas.", isRequired: true),
    OptionRule(name: "--directory", value: "DIR", help: "The folder to create (default: \(defaultDirectory))."),
    OptionRule(name: "--names", value: "LIST", help: "DNS names by which clients reach the nodes."),
    OptionRule(
      name: "--from", value: "DIR",
      help: "An existing cluster's operator folder, to add hosts or renew their certificates."),
  ]

  /// An existing cluster has these in its template.
  private static var clusterOptions: [OptionRule] {
    [
      OptionRule(name: "--cluster-name", value: "NAME", help: "The cluster's name (default: marquee)."),
      OptionRule(
        name: "--data-directory", value: "DIR", help: "Where each host keeps data (default: \(defaultDataDirectory))."),
      OptionRule(name: "--public-url", value: "URL", help: "The load balancer's URL, such as https://tv.example.org."),
      OptionRule(name: "--proxies", value: "LIST", help: "The load balancers' IP addresses or CIDR ranges."),
      OptionRule(name: "--media-url", value: "URL", help: "The URL of a cache that asks the nodes about each viewer."),
    ] + ServiceOptions.rules
  }

  private static let firstRunOptions =
    Balancer.options + [
      OptionRule(name: "--context", value: "NAME", help: "Saves the operator's connection settings, and uses them.")
    ]

  static var command: Command {
    Command(
      words: ["init"], summary: "Writes a production cluster's configurations, secrets and certificates.",
      options: hostOptions + clusterOptions + firstRunOptions,
      notes: "Writes a folder for each host, and the folder `operator`, which alone has the CA keys. The nodes use TLS "
        + "and require CQL passwords. Nothing is overwritten. operator/deploy installs the files over SSH.\n\n"
        + "A host is ADDRESS, or ADDRESS+ADDRESS for several nodes on one machine. "
        + "Append @DATACENTER to each host for several datacenters: 10.0.0.1@paris,10.1.0.1@oslo.",
      run: run)
  }

  private static func run(_ arguments: Arguments) throws -> Int32 {
    let files = try files(arguments)
    let directory = try folder(arguments, "--directory") ?? defaultDirectory
    let context = arguments.text("--context")
    if let context { try SavedContext.checkUnused(name: context) }
    try files.write(to: Files.absolute(directory))
    for line in summary(of: files, in: directory) { Console.line(line) }
    if let context { try save(context: context, of: files, in: Files.absolute(directory) + "/operator") }
    return 0
  }

  private static func save(context: String, of files: ClusterFiles, in folder: String) throws(CommandFailure) {
    let host = files.hosts[0].name
    let values: [ConnectionSetting: String] = [
      .node: host.contains(":") ? "[\(host)]" : host, .secretFile: "\(folder)/token-secret",
      .caFile: "\(folder)/ca.pem", .user: ClusterFiles.superuser, .passwordFile: "\(folder)/cql-password",
    ]
    do { try SavedContext.saveAndUse(name: context, values: values) } catch {
      throw CommandFailure(
        "the files are complete, but the context was not saved (\(error)). Save it with `marquee context set`.")
    }
    Console.line("Commands now use the context \(context).")
  }

  private static func files(_ arguments: Arguments) throws -> ClusterFiles {
    if arguments.has("--from") {
      for option in clusterOptions.map(\.name) where arguments.has(option) {
        throw UsageFailure(message: "\(option) cannot be used with --from, which takes it from template.yaml")
      }
      for option in firstRunOptions.map(\.name) where arguments.has(option) {
        throw UsageFailure(message: "\(option) is for a new cluster, and cannot be used with --from")
      }
    }
    let proxy = try proxySettings(arguments)
    let files = ClusterFiles(
      hosts: try HostPlan.parse(arguments.text("--hosts") ?? ""),
      names: try arguments.text("--names").map(HostPlan.parseNames) ?? [],
      clusterName: arguments.text("--cluster-name") ?? "marquee",
      dataDirectory: try folder(arguments, "--data-directory") ?? defaultDataDirectory,
      existing: try folder(arguments, "--from").map(Files.absolute), proxy: proxy,
      proxies: arguments.text("--proxies")?.split(separator: ",").map(String.init) ?? [],
      services: try ServiceOptions(arguments), balancer: try Balancer(arguments, publicURL: proxy.publicURL))
    guard files.proxies.allSatisfy({ IPPrefix($0) != nil }) else {
      throw UsageFailure(message: "--proxies takes IP addresses and ranges without host bits, such as 10.0.1.0/24")
    }
    guard HostPlan.isLabel(files.clusterName, punctuation: "-_. ") else {
      throw UsageFailure(message: "--cluster-name takes 1 to 63 letters, digits, spaces, dots, - or _")
    }
    return files
  }

  private static func summary(of files: ClusterFiles, in directory: String) -> [String] {
    var lines = files.hosts.map { "\(directory)/\($0.name): copy its files to /etc/marquee on that host" }
    if files.existing == nil {
      let folder = "\(directory)/operator"
      lines.append("\(folder): CA keys and secrets; back it up, and copy it to no node")
      if let balancer = files.balancer { lines.append(balancer.note(operatorFolder: folder)) }
      lines += files.services.notes(operatorFolder: folder)
    }
    let script = (files.existing ?? "\(directory)/operator") + "/deploy"
    if Files.exists(script) { lines.append("\(script) hosts FOLDER... copies the files and starts the nodes.") }
    lines.append("The hosts' certificates expire in \(CertificateAuthority.certificateDays) days.")
    if !files.proxy.publicURL.isEmpty, files.proxies.isEmpty {
      lines.append("No --proxies were given: add the load balancer's address to listen.http_proxies on each host.")
    }
    if files.withholdsPlans {
      lines.append("New accounts get no plan until you set billing.provider or billing.free (--billing, --free).")
    }
    return lines
  }

  private static func proxySettings(_ arguments: Arguments) throws(UsageFailure) -> ProxySettings {
    func origin(_ option: String) throws(UsageFailure) -> String {
      guard let url = arguments.text(option) else { return "" }
      guard arguments.has("--public-url") else { throw UsageFailure(message: "\(option) needs --public-url") }
      guard let origin = ProxySettings.origin(url) else {
        throw UsageFailure(message: "\(option) \(ProxySettings.originRule)")
      }
      return origin
    }
    var settings = ProxySettings()
    settings.publicURL = try origin("--public-url")
    settings.mediaURL = try origin("--media-url")
    guard !settings.publicURL.isEmpty else { return settings }
    // Google's balancers keep idle connections for a fixed 600 seconds.
    settings.idleSeconds = 620
    settings.drainSeconds = 5
    return settings
  }

  /// An option's path, without trailing slashes.
  private static func folder(_ arguments: Arguments, _ option: String) throws(UsageFailure) -> String? {
    guard var path = try arguments.line(option, called: "a path") else { return nil }
    while path.count > 1, path.hasSuffix("/") { path.removeLast() }
    return path
  }
}

extension Arguments {
  /// An option's value that goes into a configuration file.
  func line(_ option: String, called kind: String) throws(UsageFailure) -> String? {
    guard let text = text(option) else { return nil }
    let hasControl = text.unicodeScalars.contains { $0.properties.generalCategory == .control }
    guard (1...1024).contains(text.utf8.count), !hasControl else {
      throw UsageFailure(message: "\(option) takes \(kind) of 1 to 1024 bytes, without control characters")
    }
    return text
  }
}

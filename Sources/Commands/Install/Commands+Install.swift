// Commands that set a machine up: `marquee tools install` and `marquee init`.

import Base
import CLI
import LocalSystem
import Web

extension Command {
  private static let defaultDirectory = "marquee-cluster"
  private static let defaultDataDirectory = "/var/lib/marquee/data"

  public static var installCommands: [Command] { [toolsInstallCommand, initCommand] }

  private static var toolsInstallCommand: Command {
    Command(
      words: ["tools", "install"], summary: "Installs the ffmpeg, ffprobe and packager that encoding needs.",
      options: [
        OptionRule(name: "--from", value: "DIR", help: "Copies the programs from this folder instead."),
        OptionRule(name: "--unpinned", help: "With --from: accepts your own builds, whatever their hashes."),
      ],
      notes: "Downloads pinned builds through pip's configured index and checks their SHA-256. They are for x86-64. "
        + "On other architectures use --from, which then checks no hashes.\n\n"
        + "For PREFIX/bin/marquee the tools go to PREFIX/lib/marquee/tools, if you may write there. Otherwise they go "
        + "to ~/.local/share/marquee/tools. If anything fails, the installed tools are left as they were."
    ) { arguments in
      let source = arguments.text("--from").map(Files.absolute)
      try ToolInstaller(source: source, isUnpinned: arguments.has("--unpinned")).run()
      return 0
    }
  }

  private static var initCommand: Command {
    Command(
      words: ["init"], summary: "Writes a production cluster's configurations, secrets and certificates.",
      options: [
        OptionRule(
          name: "--hosts", value: "LIST", help: "IP addresses or host names, separated by commas.", isRequired: true),
        OptionRule(name: "--directory", value: "DIR", help: "The folder to create (default: \(defaultDirectory))."),
        OptionRule(name: "--names", value: "LIST", help: "DNS names by which clients reach the nodes."),
        OptionRule(
          name: "--public-url", value: "URL", help: "The load balancer's URL, such as https://tv.example.org."),
        OptionRule(name: "--media-url", value: "URL", help: "The URL of a CDN or cache for media."),
        OptionRule(name: "--proxies", value: "LIST", help: "The load balancers' IP addresses or CIDR ranges."),
        OptionRule(name: "--cluster-name", value: "NAME", help: "The cluster's name (default: marquee)."),
        OptionRule(
          name: "--data-directory", value: "DIR", help: "Where each host keeps data (default: \(defaultDataDirectory))."
        ),
        OptionRule(
          name: "--from", value: "DIR",
          help: "An existing cluster's operator folder, to add hosts or renew their certificates."),
      ],
      notes: "Writes a folder for each host, and the folder `operator`, which alone has the CA keys. The nodes use TLS "
        + "and require CQL passwords. Nothing is overwritten.\n\n"
        + "A host is ADDRESS, or ADDRESS+ADDRESS for several nodes on one machine. "
        + "Append @DATACENTER to each host for several datacenters: 10.0.0.1@paris,10.1.0.1@oslo.",
      run: initialize)
  }

  private static func initialize(_ arguments: Arguments) throws -> Int32 {
    for option in ["--cluster-name", "--data-directory", "--public-url", "--media-url", "--proxies"]
    where arguments.has(option) && arguments.has("--from") {
      throw UsageFailure(message: "\(option) cannot be used with --from, which takes it from template.yaml")
    }
    let files = ClusterFiles(
      hosts: try HostPlan.parse(arguments.text("--hosts") ?? ""),
      names: try arguments.text("--names").map(HostPlan.parseNames) ?? [],
      clusterName: arguments.text("--cluster-name") ?? "marquee",
      dataDirectory: try folder(arguments, "--data-directory") ?? defaultDataDirectory,
      existing: try folder(arguments, "--from").map(Files.absolute), proxy: try proxySettings(arguments),
      proxies: arguments.text("--proxies")?.split(separator: ",").map(String.init) ?? [])
    guard files.proxies.allSatisfy({ IPPrefix($0) != nil }) else {
      throw UsageFailure(message: "--proxies takes IP addresses and ranges without host bits, such as 10.0.1.0/24")
    }
    guard HostPlan.isLabel(files.clusterName, punctuation: "-_. ") else {
      throw UsageFailure(message: "--cluster-name takes 1 to 63 letters, digits, spaces, dots, - or _")
    }
    let directory = try folder(arguments, "--directory") ?? defaultDirectory
    try files.write(to: Files.absolute(directory))
    for host in files.hosts { Console.line("\(directory)/\(host.name): copy its files to /etc/marquee on that host") }
    if files.existing == nil {
      Console.line("\(directory)/operator: CA keys and secrets; back it up, and copy it to no node")
    }
    Console.line("The hosts' certificates expire in \(CertificateAuthority.certificateDays) days.")
    if arguments.has("--public-url"), files.proxies.isEmpty {
      Console.line("No --proxies were given: add the load balancer's address to listen.http_proxies on each host.")
    }
    return 0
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
    guard var path = arguments.text(option) else { return nil }
    guard (1...1024).contains(path.utf8.count), !path.unicodeScalars.contains(where: isControl) else {
      throw UsageFailure(message: "\(option) takes a path of 1 to 1024 bytes, without control characters")
    }
    while path.count > 1, path.hasSuffix("/") { path.removeLast() }
    return path
  }

  private static func isControl(_ scalar: Unicode.Scalar) -> Bool { scalar.properties.generalCategory == .control }
}

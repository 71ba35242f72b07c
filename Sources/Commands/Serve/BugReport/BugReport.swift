// `marquee bug-report`: what a developer needs to know about a machine's nodes or its edge, also while they are down.
// Why a part is missing goes to standard error, not into the report, because such messages quote files and paths.

import Base
import CLI
import Configure
import Connect
import LocalSystem
import Node
import Operate
import World

struct BugReport {
  private struct Section {
    var title: String
    var lines: [String]
  }

  private static let packagedConfiguration = "/etc/marquee/marquee.yaml"

  static var command: Command {
    .reporting(
      ["bug-report"], "Prints what a bug report needs, without secrets or personal data.",
      options: [
        OptionRule(
          name: "--config", value: "FILE", help: "A node's or an edge's file (default: \(packagedConfiguration))."),
        .hostAddress,
        OptionRule(name: "--log", value: "FILE", help: "The log (default: node.log, edge.log or the journal)."),
      ],
      notes:
        "It has the version, the settings, crash reports, the end of the log, the status and the metrics. It shows"
        + " the nodes' addresses, and the names of datacenters, racks and tables. Run it on the node's machine:\n"
        + "  sudo marquee bug-report > report.txt"
    ) { try BugReport($0).result }
  }

  private let path: String
  private let givenLog: [Substring]?
  private var sections: [Section] = []

  private init(_ arguments: Arguments) throws {
    path = Files.absolute(arguments.text("--config") ?? Self.packagedConfiguration)
    givenLog = try arguments.text("--log").map(LogSource.lines(ofFile:))
    let isEdge = ConfigurationCheck.isOfEdge(path)
    var file: ConfigurationFile?
    do { file = try ConfigurationReader.read(file: path, as: isEdge ? .edge : .node) } catch let failure as FileFailure
    {
      throw CommandFailure("\(failure). Name the configuration with --config, as a user who may read it")
    } catch {
      Console.complain("bug-report: only the release, the machine and the log are included: \(error)")
    }
    add("Release") { Release.lines }
    add("Machine") { Self.machineLines }
    guard let file else {
      add("Changed settings") { ["The configuration is not valid."] }
      add("Log") { [givenLog] in
        LogRedaction.redacted(givenLog ?? LogSource.lines(ofUnit: isEdge ? "marquee-edge" : "marquee"))
      }
      return
    }
    add("Changed settings") { file.shareableSettings(as: isEdge ? .edge : .node) }
    if isEdge {
      addEdge(file)
    } else if file.hostAddresses.isEmpty || arguments.has(OptionRule.hostAddress.name) {
      try addNode(file, at: arguments.text(OptionRule.hostAddress.name))
    } else {
      for address in file.hostAddresses { try addNode(file, at: address) }
      add("Log of the supervisor") { LogRedaction.redacted(LogSource.lines(ofUnit: "marquee")) }
    }
    if let givenLog { add("Log") { LogRedaction.redacted(givenLog) } }
  }

  private var result: CommandResult {
    let json = sections.map { JSON.object(["title": .string($0.title), "lines": .strings($0.lines)]) }
    let texts = sections.map { (["== \($0.title)"] + ($0.lines.isEmpty ? ["none"] : $0.lines)).joined(separator: "\n") }
    return CommandResult(.object(["sections": .array(json)]), texts.joined(separator: "\n\n"))
  }

  private mutating func add(_ title: String, _ lines: () throws -> [String]) {
    do { sections.append(Section(title: title, lines: try lines())) } catch {
      Console.complain("bug-report: \"\(title)\" is missing: \(error)")
      sections.append(Section(title: title, lines: ["not available"]))
    }
  }

  private static var machineLines: [String] {
    func first(_ prefix: String, in path: String) -> String? {
      (try? Files.text(path))?.split(separator: "\n").first { $0.hasPrefix(prefix) }
        .map { String($0.dropFirst(prefix.count).filter { $0 != "\"" }) }
    }
    let resources = MachineResources.current
    return [
      first("PRETTY_NAME=", in: "/etc/os-release"), first("", in: "/proc/sys/kernel/osrelease").map { "Linux \($0)" },
      first("model name\t: ", in: "/proc/cpuinfo"),
      "\(TextTable.counted(resources.cores, "core")), \(byteSizeText(Int64(resources.memoryBytes)))",
    ].compactMap(\.self)
  }

  private mutating func addEdge(_ file: ConfigurationFile) {
    let folder = file.absolute(file.edge.cacheDirectory, in: Files.folder(of: path))
    addFiles(of: "the edge", in: folder, logName: "edge.log", unit: "marquee-edge")
    add("Metrics of the edge") { [path] in
      let url = "http://\(try EdgeConfiguration(path: path).admin)" + NodeOperations.metrics.call().target
      let response = try RealLoop.run { try await $0.fetch.send(FetchRequest(.get, url, timeout: .seconds(5))) }
      return Self.samples(in: response.body)
    }
  }

  private mutating func addNode(_ whole: ConfigurationFile, at address: String?) throws {
    let file = try whole.ofNode(at: address)
    let folder = file.absolute(file.values.dataDirectory, in: Files.folder(of: path))
    addFiles(of: file.address, in: folder, logName: "node.log", unit: "marquee")
    add("Status and metrics of \(file.address)") { [path] in
      let configuration = try ConfigurationReader.load(path, address: address)
      return try RealLoop.run { world in
        let probe = Probe(world: world, secret: configuration.tokenSecret)
        guard let ring = await probe.ring(configuration.adminConnection) else { return ["The node does not answer."] }
        // The rest of the report has free text.
        let members = RingReport(clusterName: "", schemaEpoch: ring.schemaEpoch, lines: ring.lines)
        let status = RingText(report: members).status.split(separator: "\n").map(String.init)
        return status + [""] + Self.samples(in: await probe.metrics(configuration.adminConnection))
      }
    }
  }

  private mutating func addFiles(of owner: String, in folder: String, logName: String, unit: String) {
    add("Crashes of \(owner)") {
      guard Files.isFolder(folder) else {
        throw CommandFailure("\(folder) does not exist, or this user may not read it")
      }
      return CrashReports(in: folder).paths.flatMap { path -> [String] in
        let lines = (try? LogSource.lines(ofFile: path)) ?? []
        return lines.isEmpty
          ? ["\(path.dropFirst(folder.count + 1)) is empty or unreadable"] : LogRedaction.redacted(lines)
      }
    }
    guard givenLog == nil else { return }
    let log = [folder, Files.folder(of: path)].map { "\($0)/\(logName)" }.first(where: Files.exists)
    add("Log of \(owner)") {
      let lines = try log.map(LogSource.lines(ofRotatedFile:)) ?? LogSource.lines(ofUnit: unit)
      guard !lines.isEmpty else { throw CommandFailure("no log was found. Name it with --log FILE") }
      return LogRedaction.redacted(lines)
    }
  }

  /// Without histograms' buckets, which are many, and without labels that hold a path.
  private static func samples(in metrics: [UInt8]) -> [String] {
    String(decoding: metrics, as: UTF8.self).split(separator: "\n")
      .filter { $0.hasPrefix("marquee_") || $0.hasPrefix("process_") }
      .filter { !$0.contains("_bucket{") && !$0.contains("file=\"") }.map(String.init)
  }
}

// From the text of a configuration file to a `Configuration`. Each refusal says the line and what was wanted; all of
// them are found in one run, so a person mends a file once.

import Base
import CLI
import Data
import LocalSystem
import Node
import Text
import Web
import World

/// What is wrong with a file, line by line.
public struct ConfigurationFailure: Error, Equatable, CustomStringConvertible {
  public struct Problem: Equatable, Sendable {
    public var line: Int
    public var message: String

    public init(line: Int, message: String) {
      self.line = line
      self.message = message
    }
  }
  public var path: String
  public var problems: [Problem]

  public var description: String {
    problems.map { "\(path):\($0.line): \($0.message)" }.joined(separator: "\n")
  }
}

/// Reads one file's bytes.
public struct ConfigurationReader {
  private static let maxFileBytes = 1 << 20
  private static let maxProblems = 50
  private static let flags = ["true": true, "yes": true, "on": true, "false": false, "no": false, "off": false]

  private let format: ConfigurationFormat
  private var file = ConfigurationFile()
  private var problems: [ConfigurationFailure.Problem] = []

  public static func read(file path: String, as format: ConfigurationFormat = .node) throws -> ConfigurationFile {
    try read(Files.read(path, maxBytes: maxFileBytes), path: path, as: format)
  }

  /// Says so if the file's encoding has to be guessed.
  public static func encodingNote(ofFile path: String) -> String? {
    // A pipe can be read only once.
    guard (try? Files.size(path)) != nil else { return nil }
    return (try? Files.decodedText(path, maxBytes: maxFileBytes))?.guessNote.map { "\(path): \($0)" }
  }

  /// The keys of the file, checked one by one; addresses are not resolved yet.
  public static func read(_ bytes: [UInt8], path: String, as format: ConfigurationFormat = .node)
    throws(ConfigurationFailure)
    -> ConfigurationFile
  {
    let text: String
    do { text = try DecodedText(bytes).text } catch {
      throw ConfigurationFailure(path: path, problems: [.init(line: 1, message: error.description)])
    }
    var reader = ConfigurationReader(format: format)
    do throws(YAMLFailure) {
      guard let node = try YAMLReader.read(text) else {
        throw YAMLFailure(line: 1, message: "the file is empty; `marquee \(format.printer)` prints one to start from")
      }
      reader.top(node)
    } catch {
      reader.problems = [.init(line: error.line, message: error.message)]
    }
    guard reader.problems.isEmpty else {
      throw ConfigurationFailure(path: path, problems: reader.problems.sorted { $0.line < $1.line })
    }
    return reader.file
  }

  private mutating func problem(_ line: Int, _ message: String) {
    guard problems.count <= Self.maxProblems else { return }
    let isLast = problems.count == Self.maxProblems
    problems.append(.init(line: line, message: isLast ? "further problems are not listed" : message))
  }

  private mutating func top(_ node: YAMLNode) {
    guard case .mapping(let topEntries) = node.content else {
      return problem(node.line, "expected keys with values, such as `\(format.keys[0].name): marquee`")
    }
    let sections = Set(format.sections.map(\.name))
    let entries = topEntries.flatMap { Self.unnested($0, sections: sections) }
    var seen: Set<String> = []
    for entry in entries {
      guard sections.contains(entry.key) else {
        take(entry, section: nil)
        seen.insert(entry.key)
        continue
      }
      // A section whose keys are all commented out.
      let content = entry.value.isEmpty ? .mapping([]) : entry.value.content
      guard case .mapping(let children) = content else {
        problem(entry.line, "\(entry.key) is a section; put its keys on indented lines below it")
        continue
      }
      for child in children { take(child, section: entry.key) }
      requireKeys(of: entry.key, among: Set(children.map(\.key)), line: entry.line)
      seen.insert(entry.key)
    }
    requireKeys(of: nil, among: seen, line: node.line)
    for section in sections where !seen.contains(section) && !entries.contains(where: { $0.key == section }) {
      requireKeys(of: section, among: [], line: node.line)
    }
    if file.hostAddresses.count > Arrival.maxNodes {
      let line = entries.first { $0.key == "host_addresses" }?.line ?? node.line
      problem(line, "host_addresses takes at most \(Arrival.maxNodes) nodes")
    }
    let storeProblems = file.externalStoreProblems.map { (ConfigurationKey.externalStoreSection.name, $0) }
    for (section, message) in file.securityProblems + file.listenProblems + storeProblems {
      problem(entries.first { $0.key == section ?? "authenticator" }?.line ?? node.line, message)
    }
  }

  /// A section such as `store.external` is a mapping inside another.
  private static func unnested(_ entry: YAMLEntry, sections: Set<String>) -> [YAMLEntry] {
    guard sections.contains(where: { $0.hasPrefix("\(entry.key).") }) else { return [entry] }
    guard case .mapping(let children) = entry.value.content else { return entry.value.isEmpty ? [] : [entry] }
    return children.map { child in
      var inner = child
      inner.key = "\(entry.key).\(child.key)"
      return inner
    }
  }

  private mutating func requireKeys(of section: String?, among names: Set<String>, line: Int) {
    for key in format.keys
    where key.section == section && key.isRequired && !names.contains(key.name) {
      problem(line, "the key \(key.path) is missing")
    }
  }

  private mutating func take(_ entry: YAMLEntry, section: String?) {
    guard let key = format.keys.first(where: { $0.section == section && $0.name == entry.key }) else {
      let given = String(entry.key.unicodeScalars.prefix(100))
      let name = section.map { "\($0).\(given)" } ?? given
      if problems.count > Self.maxProblems { return }
      return problem(entry.line, "unknown key \(name)\(hint(given))")
    }
    guard let budgetKey = key.budgetKey else { return set(key, from: entry) }
    if scalar(entry.value)?.lowercased() == "auto" { return }
    set(key, from: entry)
    if file.isAutomatic(budgetKey) { file.explicitDefaults.insert(budgetKey) }
  }

  private func hint(_ name: String) -> String {
    if let inner = format.sections.first(where: { $0.name.hasPrefix(name.prefix { $0 != "." } + ".") }) {
      return " (its keys belong in \(inner.name))"
    }
    if let elsewhere = format.keys.first(where: { $0.name == name }) {
      return " (did you mean \(elsewhere.path)?)"
    }
    if name.contains("\u{A0}") { return " (it contains a no-break space; type a normal one)" }
    let similar = format.keys.filter { abs($0.name.count - name.count) <= 3 }
    let near = similar.map { (key: $0, edits: distance($0.name, name.lowercased())) }.min { $0.edits < $1.edits }
    guard let near, near.edits <= 3 else { return "" }
    return " (did you mean \(near.key.path)?)"
  }

  private mutating func set(_ key: ConfigurationKey, from entry: YAMLEntry) {
    let line = entry.value.line
    switch key.kind {
    case .text(let path):
      guard let text = scalar(entry.value) else { return problem(line, "\(key.path) must be a string") }
      if key.isRequired, text.isEmpty { return problem(line, "\(key.path) is empty") }
      file[keyPath: path] = text
    case .address(let path): file[keyPath: path] = address(entry.value, of: key) ?? ""
    case .flag(let path):
      guard let text = scalar(entry.value), let value = Self.flags[text.lowercased()] else {
        return problem(line, "\(key.path) must be true or false")
      }
      file[keyPath: path] = value
    case .choice(let path, let names):
      guard let text = scalar(entry.value), names.contains(text) else {
        return problem(line, "\(key.path) must be \(names.count > 1 ? "one of " : "")\(names.joined(separator: ", "))")
      }
      file[keyPath: path] = text
    case .integer(let path, let range):
      guard let value = integer(entry.value, range: range, key: key) else { return }
      file[keyPath: path] = value
    case .optionalInteger(let path, let range):
      let isAuto = scalar(entry.value)?.lowercased() == "auto"
      file[keyPath: path] = isAuto ? nil : integer(entry.value, range: range, key: key)
    case .mebibytes(let path, let range):
      guard let value = integer(entry.value, range: range, key: key) else { return }
      file[keyPath: path] = value << 20
    case .share(let path, let range):
      let isAuto = scalar(entry.value)?.lowercased() == "auto"
      file[keyPath: path] = isAuto ? nil : integer(entry.value, range: range, key: key).map { $0 << 20 }
    case .addresses(let path):
      guard case .sequence(let items) = entry.value.content else {
        return problem(line, "\(key.path) must be a list, such as [127.0.0.1, 127.0.0.2]")
      }
      file[keyPath: path] = items.compactMap { item in
        if let text = scalar(item), InternetAddress.isHost(Endpoint(text)?.host ?? text) { return text }
        let port = key.section == ConfigurationKey.externalStoreSection.name ? 9042 : 7000
        problem(item.line, "\(key.path) must list IP addresses or host names, such as 127.0.0.1 or 127.0.0.1:\(port)")
        return nil
      }
    case .names(let path):
      guard case .sequence(let items) = entry.value.content, let names = Optional(items.compactMap(scalar)),
        names.count == items.count, !names.contains("")
      else { return problem(line, "\(key.path) must be a list, such as [\(key.example)]") }
      file[keyPath: path] = names
    case .durability:
      let names = Configuration.Durability.allCases.map(\.rawValue)
      guard let value = scalar(entry.value).flatMap(Configuration.Durability.init(rawValue:)) else {
        return problem(line, "\(key.path) must be one of \(names.joined(separator: ", "))")
      }
      file.values.durability = value
    }
  }

  private mutating func address(_ node: YAMLNode, of key: ConfigurationKey) -> String? {
    let text = scalar(node)
    if let text,
      InternetAddress.isHost(text) || (!key.isRequired && (text.isEmpty || InternetAddress.isUnspecified(text)))
    {
      return text
    }
    var wanted = "\(key.path) must be an IP address or a host name"
    if key.isRequired { wanted += " that other machines can reach" }
    if let text {
      wanted += ", not \(text)"
      if InternetAddress.isUnspecified(text) {
        wanted += "; to listen on all addresses, set cql_address, http_address and the like to \(text)"
      }
    }
    problem(node.line, wanted)
    return nil
  }

  private mutating func integer(_ node: YAMLNode, range: ClosedRange<Int>, key: ConfigurationKey) -> Int? {
    guard let value = scalar(node).flatMap({ Int($0) }) else {
      let takesAuto =
        switch key.kind {
        case .share, .optionalInteger: true
        default: key.budgetKey != nil
        }
      let wanted = takesAuto ? "auto or a whole number" : "a whole number"
      problem(node.line, "\(key.path) must be \(wanted)\(scalar(node).map { ", not \"\($0)\"" } ?? "")")
      return nil
    }
    guard range.contains(value) else {
      problem(node.line, "\(key.path) must be from \(range.lowerBound) to \(range.upperBound), not \(value)")
      return nil
    }
    return value
  }

  /// A scalar's text; `~` and `null` mean empty.
  private func scalar(_ node: YAMLNode) -> String? {
    guard case .scalar(let text, let isPlain) = node.content else { return nil }
    return isPlain && (text == "~" || text == "null") ? "" : text
  }
}

extension ConfigurationFile {
  /// The node's configuration: relative paths begin at `folder`, seeds get their port.
  /// - Parameter secret: the token secret's bytes, read by the caller.
  func resolved(folder: String, secret: [UInt8]) throws(ConfigurationFailure) -> Configuration {
    var result = values
    result.dataDirectory = absolute(values.dataDirectory, in: folder)
    result.mediaDirectory =
      mediaDirectory.isEmpty ? result.dataDirectory + "/media" : absolute(mediaDirectory, in: folder)
    result.listen = .init(
      address: address, cqlPort: UInt16(ports.cql), httpPort: UInt16(httpPort),
      internodePort: UInt16(ports.internode),
      adminPort: UInt16(ports.admin))
    let own: [(String, WritableKeyPath<Configuration.Listen, Endpoint>)] = [
      (ownAddresses.cql, \.cql), (ownAddresses.http, \.http), (ownAddresses.internode, \.internode),
      (ownAddresses.admin, \.admin),
    ]
    for (address, listener) in own where !address.isEmpty { result.listen[keyPath: listener].host = address }
    if !closedCQLEndpoints.isEmpty {
      result.listen.closedCQL = result.listen.cql
      result.listen.cql.host = loopbackCQLAddress
    }
    result.services = withAbsoluteServiceFiles(in: folder).serviceSettings
    if ports.https != 0 { result.listen.https = Endpoint(result.listen.http.host, UInt16(ports.https)) }
    if ports.media != 0 { result.listen.media = Endpoint(result.listen.internode.host, UInt16(ports.media)) }
    if !driverAddress.isEmpty { result.listen.driverAddress = driverAddress }
    result.listen.adminNames = adminNames
    result.listen.httpProxies = httpProxies
    let internodePort = UInt16(ports.internode)
    result.seeds = seeds.map { seed in Endpoint(seed) ?? Endpoint(seed, internodePort) }
    if result.seeds.isEmpty { result.seeds = [Endpoint(address, internodePort)] }
    result.tokenSecret = secret
    result.externalStore = resolvedExternalStore(in: folder)
    resolveSecurity(&result, folder: folder)
    return result
  }

  fileprivate var listenProblems: [(section: String?, message: String)] {
    let rules = [
      (
        values.proxy.usesProxyProtocol && httpProxies.isEmpty,
        "proxy_protocol needs the proxies' addresses in http_proxies"
      ),
      (
        ports.media != 0 && serverEncryption.mode == "none",
        "media_port needs server_encryption_options; or set it to 0"
      ),
      (
        ports.http == 0 && (ports.https == 0 || ports.media == 0),
        "http_port may be 0 only with https_port and media_port"
      ),
      (InternetAddress.isUnspecified(driverAddress), "broadcast_rpc_address must be one that drivers can reach"),
    ]
    return rules.filter(\.0).map { ("listen", "listen.\($0.1)") }
  }

  public func withAbsoluteServiceFiles(in folder: String) -> ConfigurationFile {
    var file = self
    for case .file(let path) in ConfigurationKey.serviceKeys.map(\.kind) where !file[keyPath: path].isEmpty {
      file[keyPath: path] = absolute(file[keyPath: path], in: folder)
    }
    return file
  }

  public func absolute(_ path: String, in folder: String) -> String {
    path.hasPrefix("/") ? path : folder + "/" + path
  }
}

// A command line in nodetool's syntax: options with one dash or two, before or after the verb.

import CLI
import Connect

struct NodetoolInvocation {
  /// Nil if none is given.
  private(set) var verb: NodetoolVerb?
  private(set) var words: [String] = []
  /// By the first name of each option.
  private var values: [String: String] = [:]

  init(_ given: [String]) throws(UsageFailure) {
    var rest = given[...]
    var takesOptions = true
    while let word = rest.popFirst() {
      if takesOptions, word == "--" {
        takesOptions = false
      } else if takesOptions, word.hasPrefix("-"), word.count > 1, Double(word) == nil {
        try takeOption(word, from: &rest)
      } else if verb != nil {
        words.append(word)
      } else if word == "help" {
        values[NodetoolOption.help.names[0]] = ""
      } else {
        verb = try NodetoolVerb.named(word)
      }
    }
    guard let verb, !has(.help), !verb.wordCount.contains(words.count) else { return }
    let fault = words.count < verb.wordCount.lowerBound ? "few" : "many"
    throw UsageFailure(message: "Too \(fault) arguments. Usage: \(verb.synopsis)")
  }

  private mutating func takeOption(_ word: String, from rest: inout ArraySlice<String>) throws(UsageFailure) {
    // Cassandra's launcher passes these to the JVM.
    if word.hasPrefix("-D") || word.hasPrefix("-X") { return }
    let parts = word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
    let name = parts[0]
    guard let option = ((verb?.options ?? []) + NodetoolOption.global).first(where: { $0.names.contains(name) }) else {
      throw UsageFailure(message: "Unknown option \(name.prefix(100)).")
    }
    guard option.isSupported else { throw UsageFailure(message: "\(name) is not supported. \(option.help)") }
    guard let valueName = option.value else {
      guard parts.count == 1 else { throw UsageFailure(message: "\(name) takes no value.") }
      values[option.names[0]] = ""
      return
    }
    guard let value = parts.count == 2 ? parts[1] : rest.popFirst() else {
      throw UsageFailure(message: "\(name) requires a value: \(name) \(valueName)")
    }
    values[option.names[0]] = value
  }

  func has(_ option: NodetoolOption) -> Bool { text(option) != nil }
  func text(_ option: NodetoolOption) -> String? { values[option.names[0]] }

  /// The port that `-p` asks for; nil for JMX's, which scripts pass to mean the usual one.
  func adminPort() throws(UsageFailure) -> UInt16? {
    guard let text = text(.port) else { return nil }
    guard let port = UInt16(text), port > 0 else {
      throw UsageFailure(message: "-p must be a port from 1 to 65535, not \(text.prefix(100))")
    }
    return port == 7199 ? nil : port
  }

  /// The connection options as Marquee's other commands take them.
  func connectionArguments() throws(UsageFailure) -> Arguments {
    var words = NodetoolOption.connection.compactMap { option in text(option).map { "\(option.names[0])=\($0)" } }
    if let host = text(.host) {
      _ = try NodeAddress(host, origin: "-h")
      words.append("\(ConnectionSetting.node.flag)=\(host)")
    }
    if let port = try adminPort() { words.append("\(ConnectionSetting.adminPort.flag)=\(port)") }
    return try Arguments.parse(
      words, positions: [], options: OptionRule.connection + [ConnectionSetting.adminPort.option])
  }
}

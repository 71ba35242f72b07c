// The import graph, read from the text of Package.swift.

import Foundation

/// One `Module(...)` of Package.swift.
struct ModuleRule {
  var name: String
  /// From the top of the tree.
  var folder: String
  var imports: [String]
  /// The toolchain's modules that it may import.
  var system: [String]
  /// What its tests import besides; nil if it needs no tests.
  var tests: [String]?
  /// Its files that are not Swift: excluded or embedded.
  var otherFiles: [String]

  var testsFolder: String {
    "Tests/" + (folder.hasPrefix("Sources/") ? folder.dropFirst("Sources/".count) : folder[...])
  }

  init(
    _ name: String, _ imports: [String] = [], system: [String] = [], folder: String? = nil, tests: [String]? = [],
    otherFiles: [String] = []
  ) {
    self.name = name
    self.folder = folder ?? "Sources/\(name)"
    self.imports = imports
    self.system = system
    self.tests = tests
    self.otherFiles = otherFiles
  }

  static func table(inPackage text: String) -> [ModuleRule] {
    let list = text.components(separatedBy: "let modules: [Module] = [").last?.components(separatedBy: "\n]\n").first
    return (list ?? "").components(separatedBy: "Module(").dropFirst().compactMap { row in
      guard let folder = quotedWords(row[...]).first else { return nil }
      let name = row.range(of: "name: ").flatMap { quotedWords(row[$0.upperBound...]).first }
      return ModuleRule(
        name ?? String(folder.split(separator: "/").last ?? ""), words("imports", in: row),
        system: words("system", in: row), folder: folder,
        tests: row.contains("tests: nil") ? nil : words("tests", in: row),
        otherFiles: words("exclude", in: row) + words("embedded", in: row))
    }
  }

  private static func words(_ label: String, in row: String) -> [String] {
    guard let list = row.range(of: label + ": ["), let end = row[list.upperBound...].firstIndex(of: "]") else {
      return []
    }
    return quotedWords(row[list.upperBound..<end])
  }

  private static func quotedWords(_ text: Substring) -> [String] {
    text.components(separatedBy: "\"").enumerated().compactMap { $0.offset % 2 == 1 ? $0.element : nil }
  }
}

/// Module names that are the toolchain's or the system's, so that an unknown name is told from a forbidden one.
let systemModules: Set<String> = [
  "Swift", "Glibc", "Foundation", "FoundationEssentials", "Dispatch", "Synchronization", "Testing", "XCTest",
  "_Concurrency", "_StringProcessing", "RegexBuilder", "Observation", "Distributed", "Cxx", "CxxStdlib",
]

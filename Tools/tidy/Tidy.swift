// tidy: the style guide as a program. It reads every file of the tree that git would keep, in milliseconds, and prints
// `file:line: message` for each breach; it exits 1 if there is any. A second argument is the last commit's subject. The
// rules' tables are data, each in a file of its own: Bans.swift, Lengths.swift, Exceptions.swift.
// Tests/Tools/tidy tries each rule on text that must and must not pass.
//
// After TigerBeetle's tidy (a linter that is a test) and Pebble's internal/lint: rules that a person would otherwise
// repeat in review. Not a parser: what needs types is left to the compiler.

import Foundation

/// The checks, as functions from a file to findings.
enum Check {
  static func all(_ file: SourceFile, table: [ModuleRule], exists: (String) -> Bool) -> [Finding] {
    if file.path == "Package.swift" { return [] }
    return imports(file, table: table) + bans(file) + unfinished(file) + privatePaths(file) + lengths(file)
      + header(file) + docstrings(file) + readmePaths(file, table: table, exists: exists)
  }

  /// What only the whole tree can tell.
  static func tree(_ files: [SourceFile], paths: [String], table: [ModuleRule]) -> [Finding] {
    rooms(paths: paths, table: table) + deadArrows(files, table: table) + unusedPublics(files, table: table)
      + unusedFiles(files, paths: paths) + signs(files, paths: paths, table: table)
      + excludes(paths: paths, table: table) + tables(files) + oldGates(files) + speltRoutes(files)
  }
}

@main struct Tidy {
  static func main() {
    let root = CommandLine.arguments.dropFirst().first ?? "."
    let paths = filePaths(root: root)
    var findings: [Finding] = []
    var files: [SourceFile] = []
    let package = FileManager.default.contents(atPath: root + "/Package.swift") ?? Data()
    let table = ModuleRule.table(inPackage: String(decoding: package, as: UTF8.self))
    let exists = { (path: String) in FileManager.default.fileExists(atPath: root + "/" + path) }
    for path in paths where isChecked(path) {
      guard let data = FileManager.default.contents(atPath: root + "/" + path) else { continue }
      let file = SourceFile(path: path, bytes: [UInt8](data))
      files.append(file)
      findings += Check.all(file, table: table, exists: exists)
    }
    findings += Check.tree(files, paths: paths, table: table)
    if CommandLine.arguments.count > 2 { findings += Check.subject(CommandLine.arguments[2], paths: paths) }
    for finding in findings.sorted() { print(finding) }
    if files.isEmpty {
      print("tidy: no files under \(root)")
      exit(2)
    }
    print("tidy: \(files.count) files, \(findings.count) findings")
    exit(findings.isEmpty ? 0 : 1)
  }

  /// Text that people wrote; not what tools make.
  static func isChecked(_ path: String) -> Bool {
    let kinds = [".swift", ".md", ".sh", ".py", ".yaml", ".cql", ".c", ".h", ".cc", ".modulemap"]
    if kinds.contains(where: { path.hasSuffix($0) }) { return true }
    let name = path.split(separator: "/").last ?? ""
    return (path.hasPrefix("Tools/") || path.hasPrefix(".ci/")) && !name.contains(".")
  }

  /// Paths from the top of the tree, without what is built or hidden (but for `.ci`).
  static func filePaths(root: String) -> [String] {
    var found: [String] = []
    var open = [""]
    while let folder = open.popLast() {
      let names = (try? FileManager.default.contentsOfDirectory(atPath: root + "/" + folder)) ?? []
      for name in names where name == ".ci" || !name.hasPrefix(".") {
        if name == "__pycache__" { continue }
        let path = folder.isEmpty ? name : folder + "/" + name
        guard let attributes = try? FileManager.default.attributesOfItem(atPath: root + "/" + path) else { continue }
        if attributes[.type] as? FileAttributeType == .typeDirectory { open.append(path) } else { found.append(path) }
      }
    }
    return found.sorted()
  }
}

// Rooms: a Tests folder for each, a first comment in each file, and READMEs that name only what exists.

import Foundation

extension Check {
  /// A file begins with a comment that says its idea.
  static func header(_ file: SourceFile) -> [Finding] {
    guard file.path.hasSuffix(".swift"), !file.path.hasPrefix("Tests/"), file.path != "Package.swift" else { return [] }
    guard file.bytes.starts(with: Array("//".utf8)) else {
      return [
        Finding(path: file.path, line: 1, message: "begin with a comment: the idea, its source, deviations and why")
      ]
    }
    return []
  }

  /// A commit's subject begins with its rooms, so that history can be read by room: `Storage, Replica: Say`.
  /// Any folder's name will do, and that of any file at the top or in Tools/.
  static func subject(_ subject: String, paths: [String]) -> [Finding] {
    // Without git there is none.
    if subject.isEmpty || ["Merge ", "Revert "].contains(where: { subject.hasPrefix($0) }) { return [] }
    var findings: [Finding] = []
    if subject.count > maxSubjectCharacters {
      findings.append(
        Finding(
          path: "HEAD", line: 1, message: "\(subject.count) characters, over \(maxSubjectCharacters)"))
    }
    var names: Set<Substring> = []
    for path in paths {
      let parts = path.split(separator: "/")
      names.formUnion(parts.dropLast())
      if parts.count == 1 || parts[0] == "Tools" { names.formUnion(parts.last?.split(separator: ".") ?? []) }
    }
    let pieces = subject.split(separator: ":", maxSplits: 1)
    let rooms = pieces[0].split(separator: ",").map { $0.drop { $0 == " " } }
    guard pieces.count == 2, rooms.allSatisfy({ names.contains($0.split(separator: "/").last ?? $0) }) else {
      return findings + [Finding(path: "HEAD", line: 1, message: "begin the subject with its room: `Storage: ...`")]
    }
    return findings
  }

  /// Every room with Swift files has tests.
  static func rooms(paths: [String], table: [ModuleRule]) -> [Finding] {
    table.compactMap { room in
      guard room.tests != nil, paths.contains(where: { $0.hasPrefix(room.folder + "/") }) else { return nil }
      let folder = room.testsFolder + "/"
      if paths.contains(where: { $0.hasPrefix(folder) && $0.hasSuffix(".swift") }) { return nil }
      return Finding(path: room.folder, line: 1, message: "the room has no \(folder)")
    }
  }

  /// Paths in backticks that begin at the top of the tree, beside the README, or with a room's name, exist.
  static func readmePaths(
    _ file: SourceFile, table: [ModuleRule], exists: (String) -> Bool
  ) -> [Finding] {
    guard file.path.hasSuffix("README.md") else { return [] }
    let folder = file.path.dropLast("README.md".count)
    var findings: [Finding] = []
    for index in 0..<file.lineStarts.count {
      let pieces = file.text(ofLine: index).split(separator: "`", omittingEmptySubsequences: false)
      for (number, piece) in pieces.enumerated() where number % 2 == 1 {
        guard let path = namedPath(String(piece)) else { continue }
        if exists(path) || exists(folder + path) { continue }
        let parts = path.split(separator: "/", maxSplits: 1)
        let room = table.first { $0.name == parts[0] }
        if let room, parts.count == 2, exists("\(room.folder)/\(parts[1])") { continue }
        findings.append(Finding(path: file.path, line: index + 1, message: "\(path) does not exist"))
      }
    }
    return findings
  }

  /// The path that a piece of inline code names, if it names one of the tree.
  static func namedPath(_ piece: String) -> String? {
    guard var path = piece.split(separator: " ").first.map(String.init) else { return nil }
    if path == "bash", let second = piece.split(separator: " ").dropFirst().first { path = String(second) }
    let tops = ["Sources/", "Tests/", "Cluster/", "Tools/", ".ci/", "Package.swift"]
    let isRelativeFile = path.contains("/") && (path.hasSuffix(".swift") || path.hasSuffix(".cql"))
    guard tops.contains(where: { path.hasPrefix($0) }) || isRelativeFile else { return nil }
    if path.contains(where: { "*<>{}$…".contains($0) }) || path.contains("...") { return nil }
    while path.hasSuffix("/") || path.hasSuffix(",") || path.hasSuffix(":") { path.removeLast() }
    return path
  }
}

// Arrows and lists of Package.swift that have outlived their use: an import that no file of the room makes, one that
// its tests do not make, a file left out that is not there. A dead arrow costs build time, since who waits for whom is
// made of them, and it lets the next wrong import pass.

extension Check {
  /// Each arrow of the table is walked by a file of its room, and each extra arrow of its tests by a test.
  static func deadArrows(
    _ files: [SourceFile], table: [ModuleRule], unsettled: [String] = unsettledFolders
  ) -> [Finding] {
    var imported: [String: Set<String>] = [:]
    for file in files where file.path.hasSuffix(".swift") {
      guard let folder = roomFolder(of: file.path, table: table) else { continue }
      for (module, _) in importedModules(file) { imported[folder, default: []].insert(module) }
    }
    var findings: [Finding] = []
    let settled = table.filter { room in !unsettled.contains { (room.folder + "/").hasPrefix($0) } }
    for room in settled {
      let dead = (room.imports + room.system).filter { imported[room.folder]?.contains($0) != true }
      for module in dead {
        findings.append(
          Finding(
            path: "Package.swift", line: 1,
            message: "no file of \(room.name) imports \(module): take the arrow away"))
      }
    }
    for room in settled {
      for module in room.tests ?? [] {
        let isTwice = room.imports.contains(module)
        guard isTwice || imported[room.testsFolder]?.contains(module) != true else { continue }
        let why = isTwice ? "have \(module) from their room" : "do not import \(module)"
        findings.append(
          Finding(path: "Package.swift", line: 1, message: "tests of \(room.name) \(why): take it from `tests:`"))
      }
    }
    return findings
  }

  /// What `exclude:` names exists and is not Swift's; what else is not Swift's stands there, else SwiftPM complains.
  static func excludes(
    paths: [String], table: [ModuleRule]
  ) -> [Finding] {
    var findings: [Finding] = []
    for room in table {
      let folder = room.folder + "/"
      let others = Set(
        paths.filter { $0.hasPrefix(folder) && !$0.hasSuffix(".swift") }.map { String($0.dropFirst(folder.count)) })
      let listed = Set(room.otherFiles)
      for name in listed.subtracting(others).sorted() {
        findings.append(
          Finding(
            path: "Package.swift", line: 1, message: "\(room.name) excludes \(name), which is not there or is Swift"))
      }
      for name in others.subtracting(listed).sorted() {
        findings.append(Finding(path: "Package.swift", line: 1, message: "\(room.name) does not exclude \(name)"))
      }
    }
    return findings
  }

  /// The folder of the room, or of the room's tests, that a file stands in.
  private static func roomFolder(of path: String, table: [ModuleRule]) -> String? {
    for room in table {
      if path.hasPrefix(room.folder + "/") { return room.folder }
      if path.hasPrefix(room.testsFolder + "/") { return room.testsFolder }
    }
    return nil
  }
}

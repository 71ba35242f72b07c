// Arrows: every import against Package.swift.

extension Check {
  /// Tests and Cluster may import the room they are about and any other; a room of the table, wherever it stands, only
  /// what its row names.
  static func imports(_ file: SourceFile, table: [ModuleRule]) -> [Finding] {
    guard file.path.hasSuffix(".swift") else { return [] }
    let room = table.first { file.path.hasPrefix($0.folder + "/") }
    let isFree = room == nil && (file.path.hasPrefix("Tests/") || file.path.hasPrefix("Cluster/"))
    if file.path.hasPrefix("Sources/"), room == nil {
      return [Finding(path: file.path, line: 1, message: "this folder is no module of Package.swift")]
    }
    guard room != nil || isFree else { return [] }
    let rooms = Set(table.map(\.name) + table.flatMap(\.imports) + table.flatMap { $0.tests ?? [] })
    var findings: [Finding] = []
    for (module, line) in importedModules(file) {
      if isFree {
        if !rooms.contains(module), !systemModules.contains(module) {
          findings.append(Finding(path: file.path, line: line, message: "import \(module): no such room"))
        }
        continue
      }
      guard let room, module != "Swift", module != room.name else { continue }
      if room.imports.contains(module) || room.system.contains(module) { continue }
      let kind = rooms.contains(module) ? "not among its imports in Package.swift" : "not among its system modules"
      findings.append(Finding(path: file.path, line: line, message: "\(room.name) imports \(module): \(kind)"))
    }
    return findings
  }

  /// Module names with their lines; `@testable`, `public import` and `import struct X.Y` included.
  static func importedModules(_ file: SourceFile) -> [(module: String, line: Int)] {
    var found: [(String, Int)] = []
    for offset in file.occurrences(of: "import") {
      let line = file.line(at: offset)
      let lineStart = file.lineStarts[line - 1]
      let before = String(decoding: file.code[lineStart..<offset], as: UTF8.self)
      let isDeclaration = before.split(separator: " ").allSatisfy {
        $0.hasPrefix("@") || ["public", "internal", "package", "private", "fileprivate"].contains($0)
      }
      guard isDeclaration else { continue }
      var words = file.text(ofLine: line - 1).dropFirst(offset - lineStart + "import".utf8.count)
        .split(whereSeparator: { $0 == " " || $0 == ";" })
      let kinds: Set<Substring> = ["struct", "class", "enum", "protocol", "func", "var", "let", "typealias", "actor"]
      if let first = words.first, kinds.contains(first) { words.removeFirst() }
      if let module = words.first?.split(separator: ".").first { found.append((String(module), line)) }
    }
    return found
  }
}

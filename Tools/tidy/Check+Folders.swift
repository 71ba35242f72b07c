// What has no place: a file of Cluster/ or Tools/ that no other file names, and a folder that no README tells about.

extension Check {
  /// Modules, scripts and data are named by another file: by their name, by Python's import, or, where a folder holds
  /// data alone and is read as a whole, by the folder's name.
  static func unusedFiles(_ files: [SourceFile], paths: [String]) -> [Finding] {
    let candidates = paths.filter { path in
      ["Cluster/", "Tools/"].contains(where: { path.hasPrefix($0) })
        && ![".swift", ".md"].contains(where: { path.hasSuffix($0) })
        && !path.hasPrefix("Cluster/Processes/test_")  // pytest finds these by their names
    }
    let codeFolders = Set(paths.filter { $0.hasSuffix(".py") || $0.hasSuffix(".swift") }.map(parent))
    var names: [String: Set<String>] = [:]
    for path in candidates {
      names[lastName(path), default: []].insert(path)
      let folder = parent(path)
      if !codeFolders.contains(folder) { names[lastName(folder), default: []].insert(path) }
    }
    var used: Set<String> = []
    for file in files {
      for name in namedFiles(file) {
        guard let paths = names[name] else { continue }
        used.formUnion(paths.filter { $0 != file.path })
      }
    }
    return candidates.filter { !used.contains($0) }.map {
      Finding(path: $0, line: 1, message: "no other file names it: use it, tell of it, or delete it")
    }
  }

  /// Every word of a file that could name another one; `import x` in Python names x.py.
  private static func namedFiles(_ file: SourceFile) -> Set<String> {
    var names: Set<String> = []
    let isPart = { (byte: UInt8) in Byte.isIdentifier(byte) || byte == UInt8(ascii: ".") || byte == UInt8(ascii: "-") }
    SourceFile.forEachWord(of: file.bytes, in: 0..<file.bytes.count, isPart) { word, _ in names.insert(word) }
    guard file.path.hasSuffix(".py") || !file.path.contains(".") else { return names }
    for index in 0..<file.lineStarts.count {
      let line = file.text(ofLine: index).drop { $0 == " " }
      guard line.hasPrefix("import ") || line.hasPrefix("from ") else { continue }
      for word in line.split(whereSeparator: { " ,".contains($0) }) { names.insert(word + ".py") }
    }
    return names
  }

  /// A folder's sign is its own README.md, or its name in backticks in the README of a folder above it. The top two
  /// levels and every room need one; what lies deeper belongs to its room, and Tests/ mirrors Sources/.
  static func signs(_ readmes: [SourceFile], paths: [String], table: [ModuleRule]) -> [Finding] {
    var folders: Set<String> = []
    for path in paths where !path.hasPrefix(".") {
      let parts = path.split(separator: "/").dropLast().prefix(path.hasPrefix("Tests/") ? 1 : 2)
      for count in 0..<parts.count { folders.insert(parts[...count].joined(separator: "/")) }
      if let room = table.first(where: { path.hasPrefix($0.folder + "/") }) { folders.insert(room.folder) }
    }
    var told: [String: Set<String>] = [:]
    for readme in readmes where lastName(readme.path) == "README.md" {
      told[parent(readme.path)] = wordsInCode(readme)
    }
    return folders.sorted().compactMap { folder in
      var above = folder
      let name = lastName(folder)
      if told[folder] != nil { return nil }
      while !above.isEmpty {
        above = parent(above)
        if told[above]?.contains(name) == true { return nil }
      }
      return Finding(path: folder, line: 1, message: "no README above it says what the folder is for")
    }
  }

  /// Parts of paths and names within backticks.
  private static func wordsInCode(_ readme: SourceFile) -> Set<String> {
    var words: Set<String> = []
    for index in 0..<readme.lineStarts.count {
      let pieces = readme.text(ofLine: index).split(separator: "`", omittingEmptySubsequences: false)
      for (number, piece) in pieces.enumerated() where number % 2 == 1 {
        for word in piece.split(whereSeparator: { " /,".contains($0) }) { words.insert(String(word)) }
      }
    }
    return words
  }

  private static func parent(_ path: String) -> String {
    path.lastIndex(of: "/").map { String(path[..<$0]) } ?? ""
  }

  private static func lastName(_ path: String) -> String {
    path.lastIndex(of: "/").map { String(path[path.index(after: $0)...]) } ?? path
  }
}

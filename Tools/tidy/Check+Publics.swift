// Declarations that nobody names, and public ones that nobody outside their room names. What is public is a promise: it
// is kept when the code around it changes, and compiled for callers that do not exist. Found by words alone, so a
// common name always passes, and what is found is certain but for what the language calls by itself (Exceptions.swift).

/// A `public` with its name, as far as text can tell.
struct PublicDeclaration {
  enum Kind { case type, member }
  var kind: Kind
  var name: String
  var offset: Int
  /// From the name's end to the body or the end of the statement: what callers must be able to see.
  var signature: Range<Int>
}

extension Check {
  static func unusedPublics(
    _ files: [SourceFile], table: [ModuleRule], exceptions: Set<String> = calledByTheLanguage,
    unsettled: [String] = unsettledFolders
  ) -> [Finding] {
    var owners = Owners()
    var requirements = exceptions
    for file in files where !file.path.hasSuffix(".md") {
      let room = table.first { file.path.hasPrefix($0.folder + "/") }?.name ?? "outside"
      file.forEachWord { word, _ in owners.add(word, of: room) }
      if file.path.hasSuffix(".swift") { requirements.formUnion(protocolRequirements(file)) }
    }
    var findings: [Finding] = []
    for room in table {
      let own = files.filter { $0.path.hasSuffix(".swift") && $0.path.hasPrefix(room.folder + "/") }
      for file in own where !unsettled.contains(where: { file.path.hasPrefix($0) }) {
        findings += deadDeclarations(file, owners, exceptions: exceptions)
      }
      let declarations = own.map { ($0, publicDeclarations($0)) }
      let seen = wordsSeen(declarations)
      for (file, publics) in declarations where !unsettled.contains(where: { file.path.hasPrefix($0) }) {
        for one in publics where owners.isOnly(room.name, for: one.name) && !requirements.contains(one.name) {
          if owners.count(of: one.name) == 1 { continue }  // told already
          let isSeen = one.kind == .type ? seen.types.contains(one.name) : seen.defaults.contains(one.name)
          guard !isSeen else { continue }
          findings.append(
            Finding(
              path: file.path, line: file.line(at: one.offset),
              message: "nobody outside \(room.name) names \(one.name): it need not be public"))
        }
      }
    }
    return findings
  }

  /// Declarations whose name stands nowhere else in the whole tree.
  private static func deadDeclarations(_ file: SourceFile, _ owners: Owners, exceptions: Set<String>) -> [Finding] {
    ["func", "var", "let", "struct", "enum", "class", "actor", "protocol", "typealias"].flatMap { keyword in
      file.occurrences(of: keyword).compactMap { offset in
        let name = file.word(from: offset + keyword.utf8.count)
        guard !name.isEmpty, owners.count(of: name) == 1, !exceptions.contains(name) else { return nil }
        return Finding(path: file.path, line: file.line(at: offset), message: "nobody names \(name): delete it")
      }
    }
  }

  /// Every `public` of a file but initializers, subscripts and operators, which are called without a name.
  static func publicDeclarations(_ file: SourceFile) -> [PublicDeclaration] {
    let types: Set<String> = ["struct", "enum", "class", "actor", "protocol", "typealias"]
    let members: Set<String> = ["func", "var", "let"]
    var found: [PublicDeclaration] = []
    for offset in file.occurrences(of: "public") {
      var at = offset + "public".utf8.count
      var kind: PublicDeclaration.Kind?
      while true {
        let word = file.word(from: at)
        guard !word.isEmpty, let start = file.code[at...].firstIndex(where: Byte.isIdentifier) else { break }
        at = start + word.utf8.count
        // `class func` is a member, and `private(set)` stands before one.
        if members.contains(word) { kind = .member } else if types.contains(word) { kind = .type }
        if kind != nil, !(word == "class" && members.contains(file.word(from: at))) { break }
        if ["init", "subscript", "extension", "import"].contains(word) { break }
        if file.code[at...].starts(with: Array("(set)".utf8)) { at += "(set)".utf8.count }
      }
      guard let kind else { continue }
      let name = file.word(from: at)
      guard !name.isEmpty, let start = file.code[at...].firstIndex(where: Byte.isIdentifier) else { continue }
      let end = start + name.utf8.count
      found.append(
        PublicDeclaration(
          kind: kind, name: name, offset: offset, signature: end..<file.signatureEnd(from: end)))
    }
    return found
  }

  /// Names within protocols: a witness is public because its type is, whoever calls it.
  static func protocolRequirements(_ file: SourceFile) -> Set<String> {
    var names: Set<String> = []
    for offset in file.occurrences(of: "protocol") {
      guard let start = file.code[offset...].firstIndex(of: Byte.openBrace),
        let end = matchingBrace(file.code, from: start)
      else { continue }
      var previous = ""
      file.forEachWord(in: start..<end) { word, _ in
        if ["func", "var", "associatedtype"].contains(previous) { names.insert(word) }
        previous = word
      }
    }
    return names
  }

  /// Words that callers must see although they never write them: types of signatures, of cases and of requirements;
  /// and members that stand in a parameter's default.
  private static func wordsSeen(
    _ declarations: [(SourceFile, [PublicDeclaration])]
  ) -> (types: Set<String>, defaults: Set<String>) {
    var types: Set<String> = []
    var defaults: Set<String> = []
    for (file, publics) in declarations {
      for one in publics {
        file.forEachWord(in: one.signature) { word, _ in types.insert(word) }
      }
      for keyword in ["init", "subscript", "case", "protocol"] {
        for offset in file.occurrences(of: keyword) {
          var end = file.signatureEnd(from: offset + keyword.utf8.count)
          if keyword == "protocol", end < file.code.count, file.code[end] == Byte.openBrace {
            end = matchingBrace(file.code, from: end) ?? end
          }
          file.forEachWord(in: offset..<end) { word, _ in types.insert(word) }
          guard keyword != "case" else { continue }
          file.forEachWord(in: offset..<end) { word, at in
            if file.follows("=", before: at) || file.follows(".", before: at) { defaults.insert(word) }
          }
        }
      }
      for one in publics where one.kind == .member {
        file.forEachWord(in: one.signature) { word, at in
          if file.follows("=", before: at) || file.follows(".", before: at) { defaults.insert(word) }
        }
      }
    }
    return (types, defaults)
  }
}

/// Which room says a word, and how often all of them do.
private struct Owners {
  /// No room stands for several.
  private var words: [String: (room: String?, count: Int)] = [:]

  mutating func add(_ word: String, of room: String) {
    let known = words[word] ?? (room, 0)
    words[word] = (known.room == room ? room : nil, known.count + 1)
  }

  func isOnly(_ room: String, for word: String) -> Bool { words[word]?.room == room }
  func count(of word: String) -> Int { words[word]?.count ?? 0 }
}

extension SourceFile {
  /// Where a declaration's signature ends: at its body, or with the line that nothing continues.
  func signatureEnd(from offset: Int) -> Int {
    var depth = 0
    var at = offset
    while at < code.count {
      switch code[at] {
      case Byte.openParenthesis, UInt8(ascii: "["): depth += 1
      case Byte.closeParenthesis, UInt8(ascii: "]"): depth -= 1
      case Byte.openBrace where depth <= 0: return at
      case Byte.newline where depth <= 0 && !continues(from: at + 1): return at
      default: break
      }
      if depth < 0 { return at }
      at += 1
    }
    return at
  }

  private func continues(from offset: Int) -> Bool {
    let rest = code[offset...].drop { $0 == Byte.space || $0 == Byte.newline }.prefix(8)
    return ["->", "where", "throws", "async", "=", ":", "."].contains { rest.starts(with: Array($0.utf8)) }
  }

  /// Whether `sign` stands right before an offset, spaces aside.
  fileprivate func follows(_ sign: String, before offset: Int) -> Bool {
    var at = offset - 1
    while at >= 0, code[at] == Byte.space { at -= 1 }
    return at >= 0 && code[at] == sign.utf8.first
  }
}

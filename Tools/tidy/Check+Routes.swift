// A command reaches a route through its `Operation`, which the compiler checks, and never spells the route's path.

extension Check {
  /// These name only files, some of which are called like a route.
  private static let localFolders = ["Sources/Commands/Configure/", "Sources/Commands/LocalSystem/"]

  static func speltRoutes(_ files: [SourceFile]) -> [Finding] {
    let sources = files.filter { $0.path.hasPrefix("Sources/") && $0.path.hasSuffix(".swift") }
    func isCommand(_ file: SourceFile) -> Bool { commandFolders.contains(where: file.path.hasPrefix) }
    let declaring = sources.filter { file in
      !isCommand(file) && ["Route(", "Operation<", "Operation("].contains { !file.occurrences(of: $0).isEmpty }
    }
    let served = Set(declaring.flatMap { $0.paths().map(\.firstSegment) })
    return sources.filter { isCommand($0) && !localFolders.contains(where: $0.path.hasPrefix) }.flatMap { file in
      file.paths().filter { served.contains($0.firstSegment) }.map {
        Finding(path: file.path, line: $0.line, message: "a route's path, /\($0.firstSegment): call its Operation")
      }
    }
  }
}

extension SourceFile {
  /// The paths that begin a string, or follow an interpolated host in a URL.
  fileprivate func paths() -> [(firstSegment: String, line: Int)] {
    let starts = Self.occurrences(of: "\"/", in: bytes).filter { code[$0] == Byte.quote }
    let inURLs = Self.occurrences(of: ")/", in: bytes).filter { offset in
      code[offset + 1] != Byte.slash && comments[offset] == Byte.space
        && text(ofLine: line(at: offset) - 1).contains("://\\(")
    }
    return (starts + inURLs).compactMap { offset in
      let name = bytes[(offset + 2)...].prefix { Byte.isIdentifier($0) || $0 == UInt8(ascii: "-") }
      return name.isEmpty ? nil : (String(decoding: name, as: UTF8.self), line(at: offset))
    }
  }
}

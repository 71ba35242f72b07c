// A `.ignore` file: patterns as in gitignore, or none at all to exclude the whole folder
// (https://jellyfin.org/docs/general/server/media/excluding-directory).

import Glibc

struct IgnoreRules {
  static let maxBytes = 64 << 10

  private struct Rule {
    var segments: [String]
    var isException: Bool
    var isForFolders: Bool
  }

  /// The folder that holds the file.
  let folder: String
  private let rules: [Rule]

  var excludesEverything: Bool { rules.isEmpty }

  init(_ text: String, in folder: String) {
    self.folder = folder
    let lines = text.lowercased().split(whereSeparator: \.isNewline).map(\.singleLine)
    rules = lines.filter { !$0.isEmpty && !$0.hasPrefix("#") }.map { line in
      let pattern = line.dropFirst(line.hasPrefix("!") ? 1 : 0)
      let segments = pattern.split(separator: "/").map(String.init)
      let isAnchored = pattern.dropLast().contains("/")
      return Rule(
        segments: isAnchored ? segments : ["**"] + segments, isException: line.hasPrefix("!"),
        isForFolders: pattern.hasSuffix("/"))
    }
  }

  /// The last rule that matches decides.
  func excludes(_ path: String, isFolder: Bool) -> Bool {
    let names = path.dropFirst(folder.count).lowercased().split(separator: "/").map(String.init)
    return rules.last { (isFolder || !$0.isForFolders) && Self.matches($0.segments, names) }?.isException == false
  }

  private static func matches(_ segments: [String], _ names: [String]) -> Bool {
    // The numbers of names that the segments so far can have consumed.
    var ends = [0]
    for segment in segments {
      guard let first = ends.first else { return false }
      if segment == "**" {
        ends = Array(first...names.count)
      } else {
        ends = ends.filter { unsafe $0 < names.count && fnmatch(segment, names[$0], 0) == 0 }.map { $0 + 1 }
      }
    }
    return ends.contains(names.count)
  }
}

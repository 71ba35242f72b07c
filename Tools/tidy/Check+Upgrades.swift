// Rolling upgrades work only from the last release, whose level is `FeatureLevel.oldest`. So no code may wait for that
// level or a lower one.

import Foundation

extension Check {
  private static let levelFile = "Sources/Ground/Base/FeatureLevel.swift"
  private static let gateFile = "Sources/Ground/Base/FeatureGate.swift"

  static func oldGates(_ files: [SourceFile]) -> [Finding] {
    guard let levels = files.first(where: { $0.path == levelFile }) else { return [] }
    guard let oldest = levels.numbers(after: "oldest = FeatureLevel(").first?.value else {
      return [Finding(path: levelFile, line: 1, message: "FeatureLevel.oldest must name the last release's level")]
    }
    let sources = files.filter { $0.path.hasPrefix("Sources/") && $0.path.hasSuffix(".swift") && $0.path != levelFile }
    return sources.flatMap { file in
      let named = file.numbers(after: "FeatureLevel(") + (file.path == gateFile ? file.numbers(after: ": (") : [])
      return named.filter { $0.value <= oldest }.map {
        Finding(
          path: file.path, line: $0.line,
          message: "a gate at level \($0.value): every cluster has reached \(oldest), so delete it and what it guards")
      }
    }
  }
}

extension SourceFile {
  /// The whole numbers that directly follow a piece of code.
  fileprivate func numbers(after text: String) -> [(value: Int, line: Int)] {
    occurrences(of: text).compactMap { offset in
      let digits = code[(offset + text.utf8.count)...].prefix { (0x30...0x39).contains($0) }
      return Int(String(decoding: digits, as: UTF8.self)).map { ($0, line(at: offset)) }
    }
  }
}

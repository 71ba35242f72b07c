// What an export contains. While it is unfinished, the same document is its checkpoint.

import Archive
import Backup
import Base

public struct ExportManifest {
  public struct File {
    let tokens: TokenRange
    var rows: Int64 = 0
    var bytes: Int64 = 0
    var longestLineBytes: Int64 = 0
    /// `ErasureFilter.digest` when it was written. Nil until then.
    var erasures: String?
  }

  private static let version: Int64 = 1

  /// `ExportRequest.arguments`.
  let arguments: JSON
  let cluster: String
  let base: BaseName
  public let seconds: Int64
  let format: ExportFormat
  /// Their names and CQL types.
  let columns: JSON
  public internal(set) var files: [File]

  public var rows: Int64 { files.reduce(0) { $0 + $1.rows } }
  public var bytes: Int64 { files.reduce(0) { $0 + $1.bytes } }

  func name(ofFile index: Int) -> String {
    let digits = String(index + 1)
    return "part-\(String(repeating: "0", count: max(0, 4 - digits.count)))\(digits).\(format.rawValue).gz"
  }

  func path(ofFile index: Int) -> String { "\(ExportFolder.dataFolder)/\(name(ofFile: index))" }

  public var json: JSON {
    let listed = files.enumerated().map { index, file in
      JSON.present([
        "path": .string(path(ofFile: index)), "tokens": .string(file.tokens.text), "rows": .integer(file.rows),
        "bytes": .integer(file.bytes), "longest_line_bytes": .integer(file.longestLineBytes),
        "erasures_digest": file.erasures.map(JSON.string),
      ])
    }
    return .object([
      "version": .integer(Self.version), "arguments": arguments, "cluster": .string(cluster),
      "base": .string("\(base)"), "at": .string(timeText(seconds)), "at_ms": .integer(seconds * 1000),
      "columns": columns, "rows": .integer(rows), "bytes": .integer(bytes), "files": .array(listed),
    ])
  }
}

extension ExportManifest {
  /// Nil if it is damaged, or of another version.
  init?(_ json: JSON) {
    guard json["version"]?.integer == Self.version, let arguments = json["arguments"],
      let cluster = json["cluster"]?.string, let base = json["base"]?.string.flatMap(BaseName.init),
      let milliseconds = json["at_ms"]?.integer, let format = arguments["format"]?.string.flatMap(ExportFormat.init),
      let columns = json["columns"], let listed = json["files"]?.array, !listed.isEmpty
    else { return nil }
    var files: [File] = []
    for file in listed {
      guard let tokens = file["tokens"]?.string.flatMap(TokenRange.init(text:)), let rows = file["rows"]?.integer,
        let bytes = file["bytes"]?.integer, let longest = file["longest_line_bytes"]?.integer
      else { return nil }
      files.append(
        File(
          tokens: tokens, rows: rows, bytes: bytes, longestLineBytes: longest, erasures: file["erasures_digest"]?.string
        ))
    }
    self.init(
      arguments: arguments, cluster: cluster, base: base, seconds: milliseconds / 1000, format: format,
      columns: columns, files: files)
  }
}

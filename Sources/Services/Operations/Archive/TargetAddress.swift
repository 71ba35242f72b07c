// A backup target as operators write it: an absolute path, or s3://BUCKET/FOLDER.

public struct TargetAddress: Hashable, Sendable, CustomStringConvertible {
  public static let maxBytes = 512

  /// Nil for a folder of the node's machine.
  public let bucket: String?
  /// Without slashes at its ends.
  public let folder: String

  public init(_ text: String) throws(BackupFailure) {
    let isBucket = text.hasPrefix("s3://")
    var parts = text.dropFirst(isBucket ? "s3://".count : 0).split(separator: "/").filter { $0 != "." }
    guard text.utf8.count <= Self.maxBytes, text.utf8.allSatisfy({ $0 >= 0x20 && $0 != 0x7F }), !parts.contains("..")
    else {
      throw BackupFailure("a target has at most \(Self.maxBytes) bytes, and no control characters or \"..\"")
    }
    guard isBucket || text.hasPrefix("/"), !parts.isEmpty else {
      let server = text.hasPrefix("http") ? "; the server's URL belongs in backup.s3_endpoint" : ""
      throw BackupFailure("\"\(text)\" is neither a folder's absolute path nor s3://BUCKET/FOLDER\(server)")
    }
    bucket = isBucket ? String(parts.removeFirst()) : nil
    folder = parts.joined(separator: "/")
    guard bucket?.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "-._".contains($0)) }) ?? true else {
      throw BackupFailure("a bucket's name has only letters, digits, dots and hyphens")
    }
  }

  public var description: String {
    guard let bucket else { return "/\(folder)" }
    return folder.isEmpty ? "s3://\(bucket)" : "s3://\(bucket)/\(folder)"
  }
}

// The JSON of the routes that receive files.

import Web

extension ReceivedFile: APIObject {
  static let blank = ReceivedFile(sizeBytes: 0, sha256: "")

  mutating func list(_ field: inout APIFields) {
    field("size_bytes", &sizeBytes)
    field("sha256", &sha256, "64 hexadecimal digits.")
  }
}

struct ReceivedUpload: APIObject {
  static let blank = Self()
  var id = ""
  var file = ReceivedFile.blank

  mutating func list(_ field: inout APIFields) {
    field("upload_id", &id, format: "uuid")
    file.list(&field)
  }
}

public struct UploadOffset: APIObject, Sendable {
  public static let blank = Self()
  public var offset: Int64 = 0

  public mutating func list(_ field: inout APIFields) {
    field("offset", &offset, "The byte position in the source file at which the upload continues.")
  }
}

public struct UploadChecksum: APIObject, Sendable {
  public static let blank = Self(sha256: nil)
  var sha256: String?
  var sizeBytes: Int64?

  public init(sha256: String?) { self.sha256 = sha256 }

  func matches(_ file: ReceivedFile) -> Bool {
    (sha256 ?? file.sha256) == file.sha256 && (sizeBytes ?? file.sizeBytes) == file.sizeBytes
  }

  public func validate(_ request: RequestValue) throws(Problem) {
    if sha256 == nil, sizeBytes == nil { throw request["sha256"].refused("Give sha256, size_bytes or both.") }
  }

  public mutating func list(_ field: inout APIFields) {
    field("sha256", &sha256, "The SHA-256 of the whole file, as 64 hexadecimal digits.") {
      let digest = try $0.text().lowercased()
      guard digest.utf8.count == 64, digest.allSatisfy(\.isHexDigit) else {
        throw $0.refused("Expected 64 hexadecimal digits.")
      }
      return digest
    }
    field("size_bytes", &sizeBytes, "The file's size, for a client such as a browser that cannot hash a stream.") {
      try $0.integer(in: 1 ... .max)
    }
  }
}

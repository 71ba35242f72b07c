// The operations that receive files, and their JSON.

import Media
import Web

extension DeliveryService {
  private static let uploadPath = MediaPath.upload("{upload_id:uuid}").text
  private static let tooLarge = (413, "The file is too large, or it exceeds the upload quota on this node.")
  private static let noSpace = (507, "Not enough disk space.")
  private static let resumeRefusals = [
    (409, "Earlier bytes are missing, the upload_id is already in use, or a newer request has taken over."), tooLarge,
    noSpace,
  ]

  /// - Parameter maxBytes: the node's limit, which a client leaves out.
  public static func upload(maxBytes: UInt64 = .max) -> Operation<NoContent, ReceivedUpload> {
    Operation(
      .put, uploadPath, access: .content, name: "upload",
      summary: "Uploads a source file to encode. upload_id is a UUID that the client generates.",
      answers: [
        (201, "Stored on this node. It is deleted after a day unless a job uses it."),
        (400, "upload_id is not a UUID, or the body is empty."),
        (409, "This upload_id is already in use. The existing upload is unchanged."),
        (412, "The If-Match or If-None-Match condition failed."), tooLarge, noSpace,
      ], maxBodyBytes: maxBytes, body: .binary)
  }

  public static func uploadBytes(maxBytes: UInt64 = .max) -> Operation<NoContent, UploadOffset> {
    Operation(
      .put, uploadPath + "/bytes", access: .content, name: "uploadBytes",
      summary: "Uploads all or part of a source file from an offset. Bytes received before an interruption are kept.",
      query: UploadOffset.fields, answers: [(200, "The next offset.")] + resumeRefusals, maxBodyBytes: maxBytes,
      body: .binary)
  }

  public static let uploadOffset = Operation<NoContent, UploadOffset>(
    .get, uploadPath + "/bytes", access: .content, name: "uploadOffset",
    summary: "Returns the offset at which to resume an upload, whichever nodes received it; 0 for a new upload.",
    query: [
      RouteField(
        "size_bytes", .integer, isRequired: false,
        "The whole file's size. If given, a file that exceeds a limit or the free disk space is refused now.")
    ], answers: [(200, "The offset.")] + resumeRefusals)
  public static let discardUpload = Operation<NoContent, NoContent>(
    .delete, uploadPath + "/bytes", access: .content, name: "discardUpload",
    summary: "Discards an upload that is not complete, which frees its quota.",
    answers: [(204, "No live node has its bytes any more."), (400, "upload_id is not a UUID.")])
  public static let endUpload = Operation<UploadChecksum, ReceivedFile>(
    .put, uploadPath + "/checksum", access: .content, name: "endUpload",
    summary: "Completes an upload by verifying its checksum or size.",
    answers: [
      (200, "The upload is complete."), (404, "No bytes have been received."),
      (422, "The checksum does not match. The upload is deleted."),
    ] + resumeRefusals)
}

extension ReceivedFile: APIObject {
  public static let blank = ReceivedFile(sizeBytes: 0, sha256: "")

  public mutating func list(_ field: inout APIFields) {
    field("size_bytes", &sizeBytes)
    field("sha256", &sha256, "64 hexadecimal digits.")
  }
}

public struct ReceivedUpload: APIObject, Sendable {
  public static let blank = Self()
  var id = ""
  var file = ReceivedFile.blank

  public mutating func list(_ field: inout APIFields) {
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

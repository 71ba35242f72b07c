// Turns `source_key` or `source_path` of a request into a job's source. What cannot be encoded is refused here, before
// there is a job.

import Base
import Media
import MediaStore
import Web
import World

struct SourceResolver {
  typealias Found = (source: StoredSource, sizeBytes: Int64)

  private static let urlScheme = "s3://"

  let context: EncodingContext
  let prefixes: [String]
  let maxBytes: Int64

  /// Nil if the request names neither.
  func source(in request: RequestValue) async throws -> Found? {
    let given = ["source_key", "source_path", "upload_id"].compactMap(request.optional)
    if given.count > 1 { throw given[0].refused("Give only one of upload_id, source_key and source_path.") }
    if let value = request.optional("source_key") { return try await object(value) }
    if let value = request.optional("source_path") { return try await file(value) }
    return nil
  }

  private func object(_ value: RequestValue) async throws -> Found {
    var key = try value.text(maxBytes: 1024)
    guard let bucket = context.files.bucket else {
      throw value.refused("This node has no bucket. Set media.s3_url, or upload the source.")
    }
    if key.hasPrefix(Self.urlScheme) {
      let rest = key.dropFirst(Self.urlScheme.count)
      let name = rest.prefix { $0 != "/" }
      guard bucket.isNamed(name) else { throw value.refused("\(name) is not the bucket in media.s3_url.") }
      key = String(rest.dropFirst(name.count + 1))
    }
    guard prefixes.contains(where: { key.utf8.starts(with: $0.utf8) }), (try? DiskPath.checked(key)) != nil else {
      let allowed = prefixes.isEmpty ? "a prefix" : prefixes.joined(separator: " or ")
      throw value.refused("Use a key under \(allowed) (media.s3_source_prefixes), or s3://BUCKET/KEY with such a key.")
    }
    let status: Bucket.ObjectStatus?
    do { status = try await bucket.status(of: key) } catch {
      throw Problem(503, "bucket", "The source cannot be read from the bucket", "\(error.details).")
    }
    guard let status else { throw value.refused("Check the key: the bucket has no object \(key).") }
    try check(size: status.sizeBytes, of: value)
    return (StoredSource(location: .bucket(key), version: status.entityTag), status.sizeBytes)
  }

  private func file(_ value: RequestValue) async throws -> Found {
    let path = try value.text(maxBytes: 1024)
    let file: SharedFile
    do { file = try await context.sourceFolders.find(path).file } catch {
      throw value.refused("\(path) \(error.reason).")
    }
    try check(size: file.sizeBytes, of: value)
    return (StoredSource(location: .folder(path), version: file.version), file.sizeBytes)
  }

  private func check(size: Int64, of value: RequestValue) throws(Problem) {
    guard size > 0 else { throw value.refused("The source is empty.") }
    guard size > maxBytes else { return }
    throw value.refused(
      "The source has \(byteSizeText(size)). The limit is \(byteSizeText(maxBytes));"
        + " raise limits.upload_mib to accept it."
    )
  }
}

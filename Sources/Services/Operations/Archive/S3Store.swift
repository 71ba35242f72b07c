// A backup target in an S3 bucket.

import Base
import Crypto
import HTTP
import MediaStore
import World
import XML

/// Loop-bound.
public final class S3Store: ObjectStore {
  private struct Version: Hashable {
    /// With the prefix.
    let key: String
    /// Nil for the current one.
    var id: String?
  }

  /// A listing has at most 1,000 names.
  private static let maxListBytes: Int64 = 4 << 20
  /// For each batch. A prune has several under way.
  private static let maxSingleDeletes = 6
  private static let archiveClasses: Set = ["GLACIER", "DEEP_ARCHIVE"]
  /// With which a server refuses a request that it does not implement.
  private static let unsupportedStatuses: Set = [400, 405, 501]

  private let client: S3Client
  /// Empty, or ends in a slash.
  private let prefix: String
  private let world: World
  /// Known once an object has been written.
  private var isVersioned = false

  public init(client: S3Client, folder: String, world: World) {
    self.client = client
    prefix = folder.isEmpty ? "" : folder + "/"
    self.world = world
  }

  public func put(_ key: String, _ bytes: [UInt8]) async throws {
    let version = try await ask(.put, prefix + key, body: bytes).header("x-amz-version-id")
    if version != nil { isVersioned = true }
  }

  public func get(_ key: String, maxBytes: Int) async throws -> [UInt8]? {
    let answer = try await ask(.get, prefix + key, maxBytes: Int64(maxBytes)) { $0.isMissingKey || $0.isArchived }
    guard answer.isSuccess || answer.status == 404 else {
      throw BackupFailure(
        "\(prefix + key) is in an archive storage class (run `aws s3api restore-object` for it, and keep lifecycle"
          + " rules from archiving the target)", isDamage: true)
    }
    return answer.isSuccess ? answer.body : nil
  }

  public func has(_ key: String) async throws -> Bool {
    let answer = try await ask(.head, prefix + key, passing: \.isMissingKey)
    return answer.isSuccess && answer.header("x-amz-archive-status") == nil
      && !Self.archiveClasses.contains(answer.header("x-amz-storage-class") ?? "")
  }

  public func list(_ folder: String, after name: String) async throws -> [String] {
    let parent = prefix + (folder.isEmpty ? "" : folder + "/")
    var names: Set<String> = []
    var token: String?
    repeat {
      // The signature needs the parameters in this order.
      var query = token.map { ["continuation-token=\($0.percentEncoded)"] } ?? []
      query += ["delimiter=%2F", "list-type=2", "prefix=\(parent.percentEncoded)"]
      if token == nil, !name.isEmpty { query.append("start-after=\((parent + name).percentEncoded)") }
      let answer = try await ask(.get, "", query.joined(separator: "&"), maxBytes: Self.maxListBytes)
      guard let page = try? XMLElement.root(of: answer.body), page.name == "ListBucketResult" else {
        throw BackupFailure("the response is not a bucket's listing: check backup.s3_endpoint")
      }
      for element in page.all("Contents/Key") + page.all("CommonPrefixes/Prefix") {
        names.insert(String(element.text.dropFirst(parent.count).prefix { $0 != "/" }))
      }
      let next = page.all("NextContinuationToken").first?.text
      token = page.all("IsTruncated").first?.text == "true" && next != token ? next : nil
    } while token != nil
    return names.filter { $0 > name }.sorted()
  }

  public func remove(_ key: String) async throws {
    try await ask(.delete, prefix + key, passing: \.isMissingKey)
  }

  public func remove(_ keys: [String]) async throws {
    // Single requests make up for a server without batches, and give the reason for a refusal.
    let left = try await delete(keys.map { Version(key: prefix + $0) })
    _ = try await world.spawner.map(left, atOnce: Self.maxSingleDeletes) {
      try await self.ask(.delete, $0.key, passing: \.isMissingKey).status
    }
  }

  public func removeOldVersions(where isExpired: (String) async throws -> Bool) async throws -> String? {
    guard isVersioned else { return nil }
    var retained: Set<String> = []
    var markers: [Version] = []
    var position: Version?
    var page = try await versions(after: nil)
    while let current = page {
      let isLast = current.all("IsTruncated").first?.text != "true"
      let next = Self.version(in: current, key: "NextKeyMarker", id: "NextVersionIdMarker")
      // Before anything is deleted, since the position names a version.
      page = isLast || next == position ? nil : try await versions(after: next)
      position = next
      var expired: [Version] = []
      for entry in current.all("Version") + current.all("DeleteMarker") {
        let version = Self.version(in: entry, key: "Key", id: "VersionId")
        guard version.id != nil, try await isExpired(String(version.key.dropFirst(prefix.count))) else { continue }
        if entry.name == "DeleteMarker" {
          markers.append(version)
        } else if entry.all("IsLatest").first?.text == "false" {
          expired.append(version)
        }
      }
      retained.formUnion(try await delete(expired).map(\.key))
      // Without its marker, a version that stays would be an object again.
      _ = try await delete(markers.filter { !retained.contains($0.key) && (isLast || $0.key != next.key) })
      markers.removeAll { $0.key != next.key }
    }
    guard position != nil else {
      return
        "The bucket is versioned, so pruned objects stay in it. Allow s3:ListBucketVersions and s3:DeleteObjectVersion."
    }
    let count = retained.count { !$0.hasPrefix("\(prefix)\(TargetLock.folder)/") }
    guard count > 0 else { return nil }
    return "The bucket keeps old versions of \(count) pruned objects. A later prune deletes them once Object Lock"
      + " releases them, if s3:DeleteObjectVersion is allowed."
  }

  private static func version(in element: XMLElement, key: String, id: String) -> Version {
    Version(key: element.all(key).first?.text ?? "", id: element.all(id).first?.text)
  }

  /// - Returns: nil if the server does not allow it.
  private func versions(after position: Version?) async throws -> XMLElement? {
    var query = position.map { ["key-marker=\($0.key.percentEncoded)"] } ?? []
    query.append("prefix=\(prefix.percentEncoded)")
    if let id = position?.id, !id.isEmpty { query.append("version-id-marker=\(id.percentEncoded)") }
    let answer = try await ask(.get, "", (query + ["versions="]).joined(separator: "&"), maxBytes: Self.maxListBytes) {
      $0.status == 403 || Self.unsupportedStatuses.contains($0.status)
    }
    return answer.isSuccess ? try XMLElement.root(of: answer.body) : nil
  }

  /// - Returns: those that may not have been deleted.
  private func delete(_ versions: [Version]) async throws -> [Version] {
    var left: [Version] = []
    for batch in versions.batches(of: maxRemovals) {
      let objects = batch.map { version in
        let id = version.id.map { "<VersionId>\($0.escapedForMarkup)</VersionId>" } ?? ""
        return "<Object><Key>\(version.key.escapedForMarkup)</Key>\(id)</Object>"
      }
      let body = Array("<Delete><Quiet>true</Quiet>\(objects.joined())</Delete>".utf8)
      let answer = try await ask(.post, "", "delete=", body: body, maxBytes: Self.maxListBytes) {
        [200, 403].contains($0.status) || Self.unsupportedStatuses.contains($0.status)
      }
      let result = try? XMLElement.root(of: answer.body)
      let refused = Set(result?.all("Error/Key").map(\.text) ?? [])
      left += result?.name == "DeleteResult" ? batch.filter { refused.contains($0.key) } : batch
    }
    return left
  }

  @discardableResult
  private func ask(
    _ method: FetchMethod, _ key: String, _ query: String = "", body: [UInt8]? = nil, maxBytes: Int64 = 1 << 16,
    passing isExpected: (S3Error) -> Bool = { _ in false }
  ) async throws -> FetchResponse {
    var digests: (sha256: String, md5: [UInt8]?)?
    if let body {
      digests = try await world.workers.run { (Hex.encode(SHA256.digest(body)), namedDigest("MD5", of: body)) }
    }
    do {
      return try await client.ask(
        method, key, query, body: body.map(FetchBody.bytes) ?? FetchBody.none, sha256: digests?.sha256,
        md5: digests?.md5,
        maxBytes: maxBytes, passing: isExpected)
    } catch {
      throw BackupFailure("the S3 server failed: \(error). Check the bucket and backup.s3_endpoint, and try again")
    }
  }
}

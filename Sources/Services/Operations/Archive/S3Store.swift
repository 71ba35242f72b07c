// A backup target in an S3 bucket.

import Base
import Crypto
import HTTP
import MediaStore
import World
import XML

/// Loop-bound.
public final class S3Store: ObjectStore {
  /// A listing has at most 1,000 names.
  private static let maxListBytes: Int64 = 4 << 20

  private let client: S3Client
  /// Empty, or ends in a slash.
  private let prefix: String
  private let workers: any Workers

  public init(client: S3Client, folder: String, workers: any Workers) {
    self.client = client
    prefix = folder.isEmpty ? "" : folder + "/"
    self.workers = workers
  }

  public func put(_ key: String, _ bytes: [UInt8]) async throws {
    let digest = try await workers.run { Hex.encode(SHA256.digest(bytes)) }
    try await ask(.put, prefix + key, body: .bytes(bytes), sha256: digest)
  }

  public func get(_ key: String, maxBytes: Int) async throws -> [UInt8]? {
    let answer = try await ask(.get, prefix + key, maxBytes: Int64(maxBytes), passing: \.isMissingKey)
    return answer.isSuccess ? answer.body : nil
  }

  public func has(_ key: String) async throws -> Bool {
    try await ask(.head, prefix + key, passing: \.isMissingKey).isSuccess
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

  @discardableResult
  private func ask(
    _ method: FetchMethod, _ key: String, _ query: String = "", body: FetchBody = .none, sha256: String? = nil,
    maxBytes: Int64 = 1 << 16, passing isExpected: (S3Error) -> Bool = { _ in false }
  ) async throws(BackupFailure) -> FetchResponse {
    do {
      return try await client.ask(
        method, key, query, body: body, sha256: sha256, maxBytes: maxBytes, passing: isExpected)
    } catch {
      throw BackupFailure("the S3 server failed: \(error). Check the bucket and backup.s3_endpoint, and try again")
    }
  }
}

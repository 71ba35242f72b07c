// Compresses responses with gzip for the clients that accept it.
//
// A compressed body's length tells how much of it repeats. If it has a secret beside text that an attacker chooses,
// that gives the secret away (BREACH). So only the operations that are listed as free of secrets are compressed.

import Base
import Codec
import Crypto
import HTTP
import World

/// Loop-bound.
final class ResponseCompressor {
  /// For a home page, level 6 takes three times the CPU and saves 6% more.
  private static let level: Int32 = 1
  /// A smaller body fits in one packet anyway.
  private static let minBytes = 1024
  /// A larger body is compressed on a worker thread.
  private static let maxBytesOnLoop = 64 << 10
  /// A larger body is not cached, because hashing it would hold up the loop.
  private static let maxCachedBodyBytes = 1 << 20
  private static let maxCacheBytes: Int64 = 16 << 20
  private static let cacheEntryBytes = 256
  private static let textTypes = ["application/json", "text/", "application/xml", "application/manifest", "image/svg"]

  private let operations: Set<String>
  private let workers: any Workers
  /// Compressed bodies by the SHA-256 of their content, so a page that has not changed is compressed once.
  private var cache = S3FIFO<[UInt8], [UInt8]>()

  init(operations: Set<String>, workers: any Workers) {
    self.operations = operations
    self.workers = workers
  }

  /// Tokens, codes and keys are mostly the results of other methods than GET, so those never qualify.
  func applies(to route: Route) -> Bool { route.method == .get && operations.contains(route.operation) }

  /// HEAD gets the same fields as GET.
  func compress(_ response: inout WebResponse, for request: RequestHead, of route: Route) async {
    guard response.head.status == 200 || response.head.status == 304 else { return }
    response.head.add("Vary", "Accept-Encoding")
    guard request.acceptsGzip else { return }
    // A strong tag names exact bytes. A 304 must repeat the tag without knowing the size, so small bodies get it too.
    if let tag = response.head.value(of: "etag"), !tag.hasPrefix("W/") { response.head.set("ETag", "W/" + tag) }
    guard response.parts.count == 1, case .bytes(let body) = response.parts[0], body.count >= Self.minBytes,
      Self.isPlainText(response.head), let compressed = await compressed(body, priority: route.priority)
    else { return }
    response.parts = [.bytes(compressed)]
    response.head.add("Content-Encoding", "gzip")
  }

  private static func isPlainText(_ head: ResponseHead) -> Bool {
    guard let type = head.value(of: "content-type"), head.value(of: "content-encoding") == nil else { return false }
    return textTypes.contains(where: type.hasPrefix)
  }

  /// Nil if the workers' queue is full.
  private func compressed(_ body: [UInt8], priority: Priority) async -> [UInt8]? {
    let digest = body.count <= Self.maxCachedBodyBytes ? SHA256.digest(body) : nil
    if let digest, let known = cache.get(digest) { return known }
    let work: @Sendable () -> [UInt8] = { Gzip.compress(body, level: Self.level) }
    let result = body.count <= Self.maxBytesOnLoop ? work() : try? await workers.at(priority).run(work)
    if let digest, let result {
      cache.set(digest, result, bytes: Int64(result.count + Self.cacheEntryBytes))
      cache.evict(downTo: Self.maxCacheBytes)
    }
    return result
  }
}

// Sends edges their lists, a page at a time. All edges ask soon after a change, and a plan may have many megabytes.

import EdgeAPI
import Web
import World

/// Loop-bound.
final class ListServer {
  /// The same for all edges, so it is read once.
  private var allowed: (version: String, bytes: [UInt8])?
  private let turns = Turns<Int>()
  private let documents: Documents

  init(documents: Documents) { self.documents = documents }

  /// Nil if that version is gone.
  func allowedFiles(version: String) async throws -> [WebBodyPart]? {
    await turns.wait(for: 0)
    defer { turns.end(0) }
    if allowed?.version != version {
      guard let read = try await documents.read(.allowed, version: version) else { return nil }
      allowed = (version, read)
    }
    let bytes = allowed?.bytes ?? []
    return try await parts(bytes: bytes.count) {
      Array(bytes[($0 * Documents.pageBytes)...].prefix(Documents.pageBytes))
    }
  }

  /// Nil if that version is gone. The edge compares what it gets with the version.
  func plan(of edge: String, version: String) async throws -> [WebBodyPart]? {
    let name = DocumentName.plan(of: edge)
    guard let size = try await documents.size(of: name, version: version) else { return nil }
    return try await parts(bytes: size) { [documents] in try await documents.page($0, of: name, version: version) }
  }

  private func parts(bytes size: Int, page: @escaping (Int) async throws -> [UInt8]) async throws -> [WebBodyPart] {
    func checked(_ start: Int) async throws -> [WebBodyPart] {
      let bytes = try await page(start / Documents.pageBytes)
      guard bytes.count == min(Documents.pageBytes, size - start) else {
        throw Problem.notFound("A new plan has just replaced this one.")
      }
      return [.bytes(bytes)]
    }
    let rest = stride(from: Documents.pageBytes, to: size, by: Documents.pageBytes).map { start in
      WebBodyPart.later(count: Int64(min(Documents.pageBytes, size - start))) { try await checked(start) }
    }
    return try await checked(0) + rest
  }
}

// What the planner publishes. A document is stored in pages under the hash of its bytes, and becomes current only when
// it is complete. So a reader never gets parts of two versions.

import Base
import EdgeAPI
import Query
import Web

struct DocumentName: Hashable {
  let text: String

  static let allowed = Self(text: "allowed")
  static let summary = Self(text: "summary")
  static let history = Self(text: "history")
  static func history(of region: String) -> Self { Self(text: "history/\(region)") }
  static func plan(of edge: String) -> Self { Self(text: "plan/\(edge)") }
  static func titles(of edge: String) -> Self { Self(text: "titles/\(edge)") }
  /// These two have no pages. Their version is the time of an operator's last request, in milliseconds since 1970.
  static let planRequest = Self(text: "plan-request")
  static let fillRequest = Self(text: "fill-request")
}

struct DocumentVersions {
  fileprivate(set) var all: [DocumentName: String] = [:]

  /// Empty if there is no such document.
  subscript(name: DocumentName) -> String { all[name] ?? "" }

  func time(of request: DocumentName) -> Int64 { Int64(self[request]) ?? 0 }
}

/// Loop-bound.
struct Documents {
  static let tables = [
    ServiceTable(
      "marquee.delivery_versions", "The current version of each document, in one partition (scope is 'all').",
      "(scope TEXT, name TEXT, version TEXT, PRIMARY KEY ((scope), name))"),
    ServiceTable(
      "marquee.delivery_documents", "The plans and forecasts for edge caches, in pages.",
      "(name TEXT, version TEXT, page INT, bytes BLOB, PRIMARY KEY ((name, version), page))"),
  ]
  private static let pageBytes = 256 << 10

  let session: AvailableSession

  func versions() async throws -> DocumentVersions {
    var versions = DocumentVersions()
    for row in try await session.execute("SELECT name, version FROM marquee.delivery_versions WHERE scope = 'all'") {
      versions.all[DocumentName(text: try row.required("name"))] = try row.optional("version")
    }
    return versions
  }

  /// Nil if that version is gone, or its pages are not all within reach.
  func read(_ name: DocumentName, version: String) async throws -> [UInt8]? {
    guard !version.isEmpty else { return nil }
    var bytes: [UInt8] = []
    repeat {
      let rows = try await session.execute(
        "SELECT bytes FROM marquee.delivery_documents WHERE name = ? AND version = ? AND page = ?",
        [.text(name.text), .text(version), .int(bytes.count / Self.pageBytes)])
      guard let page: Blob = try rows.first?.optional("bytes"), !page.bytes.isEmpty else { break }
      bytes += page.bytes
    } while bytes.count % Self.pageBytes == 0 && bytes.count < EdgeList.maxBytes
    return EdgeList.version(of: bytes) == version ? bytes : nil
  }

  func read<Value: ByteCodable>(_ name: DocumentName, in versions: DocumentVersions) async throws -> Value? {
    try await read(name, version: versions[name]).flatMap(Value.decoded)
  }

  /// - Parameter versions: names the version that it replaces.
  func write(_ bytes: [UInt8], as name: DocumentName, replacing versions: DocumentVersions) async throws {
    guard bytes.count <= EdgeList.maxBytes else {
      throw Problem(507, "edges", "The catalogue is too large", "The document \(name.text) has \(bytes.count) bytes.")
    }
    let version = EdgeList.version(of: bytes)
    for start in stride(from: 0, to: bytes.count, by: Self.pageBytes) {
      _ = try await session.execute(
        "INSERT INTO marquee.delivery_documents (name, version, page, bytes) VALUES (?, ?, ?, ?)",
        [
          .text(name.text), .text(version), .int(start / Self.pageBytes),
          .blob(Array(bytes[start...].prefix(Self.pageBytes))),
        ])
    }
    try await set(version, of: name)
    if versions[name] != version { try await deletePages(of: name, versions) }
  }

  func set(_ version: String, of name: DocumentName) async throws {
    _ = try await session.execute(
      "INSERT INTO marquee.delivery_versions (scope, name, version) VALUES ('all', ?, ?)",
      [.text(name.text), .text(version)])
  }

  func delete(_ name: DocumentName, _ versions: DocumentVersions) async throws {
    try await deletePages(of: name, versions)
    _ = try await session.execute(
      "DELETE FROM marquee.delivery_versions WHERE scope = 'all' AND name = ?", [.text(name.text)])
  }

  private func deletePages(of name: DocumentName, _ versions: DocumentVersions) async throws {
    guard !versions[name].isEmpty else { return }
    _ = try await session.execute(
      "DELETE FROM marquee.delivery_documents WHERE name = ? AND version = ?",
      [.text(name.text), .text(versions[name])])
  }
}

// A JSON document that staff change now and then, and that every node keeps in memory.

import Base
import Sessions
import Web

public enum SettingsTable {
  public static let table = ServiceTable(
    "marquee_strong.site_settings", "Settings that staff change at run time, as JSON. version grows with each change.",
    "(name TEXT PRIMARY KEY, version BIGINT, body TEXT)")

  fileprivate static let selectVersion = "SELECT version FROM marquee_strong.site_settings WHERE name = ?"
  fileprivate static let select = "SELECT version, body FROM marquee_strong.site_settings WHERE name = ?"
  fileprivate static let maxBytes = 512 << 10
  fileprivate static let maxTries = 8

  fileprivate static func write(_ body: String, to name: String, after version: Int64) -> SimpleStatement {
    guard version > 0 else {
      return SimpleStatement(
        "INSERT INTO marquee_strong.site_settings (name, version, body) VALUES (?, 1, ?) IF NOT EXISTS",
        [.text(name), .text(body)])
    }
    return SimpleStatement(
      "UPDATE marquee_strong.site_settings SET version = ?, body = ? WHERE name = ? IF version = ?",
      [.int(version + 1), .text(body), .text(name), .int(version)])
  }
}

/// Loop-bound.
public final class SettingsDocument<Value: APIObject> {
  public private(set) var value = Value.blank
  /// 0 until the first change.
  public private(set) var version: Int64 = 0

  private let name: String
  private let session: AvailableSession

  public init(_ name: String, session: AvailableSession) {
    self.name = name
    self.session = session.acceptingOneReplica
  }

  /// For a background job. It reads only the version while that is unchanged, and needs no quorum.
  public func refresh() async throws {
    let rows = try await session.sharing(maxAge: .seconds(1)).execute(SettingsTable.selectVersion, [.text(name)])
    let stored: Int64 = try rows.first?.required("version") ?? 0
    if stored != version {
      do {
        try await read()
      } catch QueryFailure.request {
        try take(await session.execute(SettingsTable.select, [.text(name)]), mayBeOlder: false)
      }
    }
  }

  /// Sees every acknowledged change.
  public func read() async throws {
    let before = version
    let rows = try await session.strong.sharing(maxAge: .zero).read(SettingsTable.select, [.text(name)])
    // A restore may lower the version, but a read that another has overtaken must not.
    try take(rows, mayBeOlder: version == before)
  }

  /// - Parameter change: must be idempotent. It runs again after a concurrent change.
  @discardableResult
  public func update(_ change: (inout Value) throws -> Void) async throws -> Value {
    try await read()
    let busy = Problem.busy("Others are changing these settings. Try again.")
    return try await retryingConflicts(maxTries: SettingsTable.maxTries, orThrow: busy) {
      var changed = value
      try change(&changed)
      let body = changed.json.text
      if body == value.json.text { return .done(changed) }
      guard body.utf8.count <= SettingsTable.maxBytes else {
        throw Problem(
          413, "quota", "The settings are too large",
          "The limit is \(SettingsTable.maxBytes >> 10) KiB. Remove some entries.")
      }
      let isApplied = try await session.strong.settle(SettingsTable.write(body, to: name, after: version))
      // This also completes the commit, so that other nodes' plain reads see it.
      try await read()
      return isApplied || body == value.json.text ? .done(changed) : .conflict
    }
  }

  private func take(_ rows: Rows, mayBeOlder: Bool) throws {
    let stored: Int64 = try rows.first?.required("version") ?? 0
    guard stored > version || (mayBeOlder && stored < version) else { return }
    value = try rows.first.map { Value(response: try JSON(parsing: $0.required("body") as String)) } ?? .blank
    version = stored
  }
}

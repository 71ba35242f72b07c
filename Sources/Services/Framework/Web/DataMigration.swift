// A numbered step that converts the data of an earlier release. `Platform/Migrations` has them all.

import Sessions

public struct DataMigration {
  /// Never changes and is never used again, since the services' tables record it.
  public let number: Int
  /// What it does, for the log: "Moves emails into shards".
  public let summary: String
  /// Whether services must wait for it, because they would misread the data that it converts.
  public let holdsServices: Bool
  /// It may be killed anywhere, repeated after it has finished, and run on two nodes at once.
  public let run: (MigrationContext) async throws -> Void

  public init(
    _ number: Int, _ summary: String, holdsServices: Bool = false,
    run: @escaping (MigrationContext) async throws -> Void
  ) {
    self.number = number
    self.summary = summary
    self.holdsServices = holdsServices
    self.run = run
  }
}

/// Loop-bound.
public struct MigrationContext {
  public let session: Session
  /// With a consistency level at which every row is found.
  public let options: SessionOptions
  public let services: [any Service]
  /// Whether a table that this release does not create is there, by its qualified name.
  public let hasTable: (String) -> Bool

  public init(session: Session, options: SessionOptions, services: [any Service], hasTable: @escaping (String) -> Bool)
  {
    self.session = session
    self.options = options
    self.services = services
    self.hasTable = hasTable
  }

  /// Nil if the service is not configured to run.
  public func service<Wanted: Service>(_ type: Wanted.Type) -> Wanted? {
    services.lazy.compactMap { $0 as? Wanted }.first
  }

  /// Reads all that a statement finds, page by page.
  public func scan(_ text: String, _ values: [CQLValue] = [], take: (Rows) async throws -> Void) async throws {
    try await session.scan(text, values, options: options, pageRows: 500, take: take)
  }
}

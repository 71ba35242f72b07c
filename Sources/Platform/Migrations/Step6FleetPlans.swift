// Feature level 3 made one plan for all edges. It had the documents `summary`, `plan/EDGE` and `titles/EDGE`, each with
// a row in `delivery_versions`. Nodes ignore those rows, and an edge keeps its files until its region has a plan.

import Fleet
import Sessions
import Web

extension DataMigration {
  static var fleetPlans: DataMigration {
    DataMigration(6, "Replaces a plan for all edge caches with one for each region") { context in
      func execute(_ text: String, _ values: [CQLValue] = []) async throws {
        _ = try await context.session.execute(text, values, options: context.options)
      }
      // At most two for each of 500 edges, and the summary.
      var documents: [(name: String, version: String)] = []
      try await context.scan("SELECT name, version FROM marquee.delivery_versions WHERE scope = 'all'") { rows in
        for row in rows {
          let name: String = try row.required("name")
          guard name == "summary" || name.hasPrefix("plan/") || name.hasPrefix("titles/") else { continue }
          documents.append((name, try row.required("version")))
        }
      }
      for (name, version) in documents {
        try await execute(
          "DELETE FROM marquee.delivery_documents WHERE name = ? AND version = ?", [.text(name), .text(version)])
      }
      // A version is a hash, so a region's plan may have had the same pages. The rows stay until this is done.
      if !documents.isEmpty { try await context.service(FleetService.self)?.requestPlan() }
      for (name, _) in documents {
        try await execute("DELETE FROM marquee.delivery_versions WHERE scope = 'all' AND name = ?", [.text(name)])
      }
      if context.hasTable("marquee.edge_reports") { try await execute("DROP TABLE IF EXISTS marquee.edge_reports") }
    }
  }
}

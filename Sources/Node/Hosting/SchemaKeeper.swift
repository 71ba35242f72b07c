// What keeps the services' tables up to date, in the embedded store or an external one.

import Metadata
import Query
import Sessions
import Web

/// How the services' tables compare with this release's.
enum SchemaStanding {
  /// A keyspace is missing that only an operator creates.
  case absent
  /// Tables or columns are missing, or have not been compared yet. A node adds them by itself.
  case incomplete
  /// A `RetiredTable` still has rows that must be converted.
  case unconverted
  /// It stays so if somebody drops a table, since that need not stop the services that use other tables.
  case complete
}

/// Loop-bound.
protocol SchemaKeeper: Service {
  var standing: SchemaStanding { get }
  /// Whether the store takes writes, and all of its nodes are up.
  var isStoreWhole: Bool { get }

  /// Updates `standing`, if it may be out of date.
  func refresh() async
  func missingSchema() async throws(QueryFailure) -> SchemaUpgrade
  /// The qualified names of all tables in the services' keyspaces.
  func tableNames() async throws(QueryFailure) -> Set<String>
}

extension Node {
  /// The first live member with this release or a newer one upgrades the services' tables and data for all.
  var isResponsibleForSchema: Bool {
    let able = metadata.snapshot.members.map(\.hostID).filter {
      metadata.isAlive($0) && peers.agreedLevel(with: $0) == peers.supportedLevel
    }
    return isServing && able.min() == metadata.snapshot.localHostID
  }
}

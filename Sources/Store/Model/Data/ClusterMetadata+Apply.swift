// Applies a change to the cluster metadata: a pure function, the same on every node. Each section has its own rules;
// this file passes a change to its section and holds the effects that cross sections.

import Base
import Ring

extension ClusterMetadata {
  /// An epoch becomes the incarnation of the table that is created in it, so it stays below the built-in tables'.
  private static let maxEpoch = Schema.firstBuiltInIncarnation - 1
  /// More changes than lost nodes can have decided unheard: what they knew must not look newer if one comes back.
  private static let maxLostChanges: UInt32 = 1_000

  /// The next epoch's metadata, or this same object if the change leaves nothing to do.
  /// - Parameter members: all current members, up or down, with the tokens that they are to have. Not needed once the
  ///   topology lists the hosts that hold rows.
  public func applying(_ change: SchemaChange, members: [Member] = []) throws(SchemaConflict) -> ClusterMetadata {
    guard epoch < Self.maxEpoch else { throw SchemaConflict(.lastEpoch) }
    var next = sections
    switch change.action {
    case .takeOver(let bytes):
      guard let newer = try? ClusterMetadata(encoded: bytes, known: self), newer.epoch > epoch else { return self }
      return newer
    case .raiseLevel(let raised):
      guard raised > level else { return self }
      next.level = raised
    case .hosts(let step):
      guard let hosts = try topology.applying(step, epoch: epoch, members: members) else { return self }
      next.topology = hosts
      if let cancelled = topology.respread(cancelledBy: hosts) { next.schema = schema.reverting(cancelled) }
    case .role(let roleChange):
      next.roles = try roles.applying(roleChange, isConditional: change.isConditional)
      // The creator gets no permissions on a role that existed already.
      guard next.roles != roles else { return self }
      next.roles.grant(change.creator)
      if case .drop(let name) = roleChange { next.serviceLevels.byRole[name] = nil }
      next.secret.setOnce(change.newSecret)
    case .serviceLevel(let levelChange):
      next.serviceLevels = try serviceLevels.applying(levelChange, isConditional: change.isConditional, roles: roles)
      guard next.serviceLevels != serviceLevels else { return self }
    case .createKeyspace, .alterKeyspace, .dropKeyspace, .createTable, .alterTable, .dropTable, .truncateTable,
      .renameTable, .createType, .addField, .renameFields, .dropType, .createIndex, .dropIndex, .createView, .alterView,
      .dropView:
      guard let changed = try sections(afterDDL: change, members: members) else { return self }
      next = changed
    }
    return ClusterMetadata(epoch: epoch + 1, sections: next)
  }

  /// Nil if there is nothing to do.
  private func sections(afterDDL change: SchemaChange, members: [Member]) throws(SchemaConflict) -> Sections? {
    guard let edit = try schema.edit(for: change, incarnation: epoch + 1) else { return nil }
    var next = sections
    next.schema = schema.applying(edit, toKeyspace: change.keyspace)
    if next.schema.hasTables { next.topology.begin(members) } else { next.topology = topology.withoutTables }
    if let old = schema.keyspace(change.keyspace), !old.tables.isEmpty, let before = old.replication.placement {
      next.topology = try next.topology.respreading(
        old.name, from: before, to: edit.keyspace?.replication.placement, since: epoch + 1)
    }
    switch change.action {
    case .dropKeyspace: next.roles.revokeAll(on: "data/\(change.keyspace)")
    case .dropTable: next.roles.revokeAll(on: "data/\(change.keyspace)/\(change.table)")
    default: next.roles.grant(change.creator)
    }
    next.secret.setOnce(change.newSecret)
    return next
  }

  /// The state with which the first metadata log starts. Epoch 0 means that a node has no metadata yet.
  /// - Parameters:
  ///   - secret: random bytes, used unless there is a secret already.
  ///   - level: the newest that all members support.
  public func founded(secret: [UInt8], level: FeatureLevel) -> ClusterMetadata {
    var next = sections
    next.secret.setOnce(secret)
    next.level = max(level, self.level)
    // Nodes adopt only a higher epoch.
    return ClusterMetadata(epoch: level > self.level ? epoch + 1 : max(epoch, 1), sections: next)
  }

  /// The state with which a metadata log starts that replaces a lost one.
  public func goingOn(inLog log: UUID) throws(SchemaConflict) -> ClusterMetadata {
    guard epoch < Self.maxEpoch - Self.maxLostChanges else { throw SchemaConflict(.lastEpoch) }
    var next = sections
    next.topology.log = log
    return ClusterMetadata(epoch: epoch + Self.maxLostChanges, sections: next)
  }
}

// Everything that the metadata log decides, at one epoch. It is immutable: a change makes a new value with a higher
// epoch, which shares the sections that the change does not touch.

import Base

public final class ClusterMetadata: Sendable {
  /// Each section is a type with its own rules and codec. See `TaggedSection` for how to add one.
  public struct Sections: Sendable {
    public var schema = Schema.empty
    public var topology = DataHosts()
    public var roles = Roles()
    public var serviceLevels = ServiceLevels()
    public var secret = ClusterSecret()
    /// Which formats the nodes may write to disk and send to one another.
    public var level = FeatureLevel.initial
  }

  /// Grows with every change of any section.
  public let epoch: UInt32
  public let sections: Sections

  public static let empty = ClusterMetadata(epoch: 0, sections: Sections())

  init(epoch: UInt32, sections: Sections) {
    self.epoch = epoch
    self.sections = sections
  }

  public convenience init(epoch: UInt32, schema: Schema, level: FeatureLevel = .initial) {
    self.init(epoch: epoch, sections: Sections(schema: schema, level: level))
  }

  @inlinable public var schema: Schema { sections.schema }
  @inlinable public var topology: DataHosts { sections.topology }
  @inlinable public var roles: Roles { sections.roles }
  @inlinable public var serviceLevels: ServiceLevels { sections.serviceLevels }
  @inlinable public var secret: ClusterSecret { sections.secret }
  @inlinable public var level: FeatureLevel { sections.level }
  /// Whether a release before the previous one has left it. A node without metadata has no level yet.
  public var isBelowOldestLevel: Bool { epoch > 0 && level < .oldest }

  /// The schema, roles and service levels, without the topology and the secret: what a backup keeps.
  public var definitions: ClusterMetadata {
    ClusterMetadata(
      epoch: epoch, sections: Sections(schema: schema, roles: roles, serviceLevels: serviceLevels, level: level))
  }

  /// The schema version that drivers compare to see whether nodes agree.
  public var version: UUID { Self.version(epoch: epoch) }

  /// Changes have one order, so the epoch alone identifies the schema.
  public static func version(epoch: UInt32) -> UUID { UUID(random: 0x6D61_7271_7565_6500, UInt64(epoch)) }
}

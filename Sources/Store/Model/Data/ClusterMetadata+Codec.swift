// The cluster metadata as one record, which a node keeps on disk and sends to nodes with a lower epoch.
//
// The tagged sections that are not empty come first (`SectionCodec.all`, then `SchemaAdditions`). The base record ends
// it: its version as the tag, then the epoch, the secret, the schema and the topology. Its layout is frozen; new data
// goes into a new section.
//
//     version 1   epoch and schema
//     version 2   adds the secret
//     version 3   adds dropped columns, and the hosts that hold rows
//     version 4   adds joins and departures
//     version 5   adds the id of the metadata log that replaced a lost one

import Base

extension ClusterMetadata: ByteCodable {
  private static let baseVersions: ClosedRange<UInt8> = 1...5

  public func encode(to writer: inout ByteWriter) {
    for codec in SectionCodec.all { codec.write(sections, &writer) }
    let additions = SchemaAdditions(of: schema)
    if !additions.isEmpty {
      writer.uint8(SchemaAdditions.tag)
      additions.encode(to: &writer)
    }
    let version = topology.recordVersion
    writer.uint8(version)
    writer.uint32(epoch)
    secret.encode(to: &writer)
    schema.encode(to: &writer)
    topology.encode(to: &writer, version: version)
  }

  public convenience init(from reader: inout ByteReader) throws(DecodeError) {
    try self.init(from: &reader, known: .empty)
  }

  /// - Parameter known: its unchanged tables are reused rather than decoded again.
  public convenience init(encoded bytes: [UInt8], known: ClusterMetadata = .empty) throws(DecodeError) {
    var reader = unsafe ByteReader(bytes.span.bytes)
    try self.init(from: &reader, known: known)
    try reader.expectEnd()
  }

  private convenience init(from reader: inout ByteReader, known: ClusterMetadata) throws(DecodeError) {
    var sections = Sections()
    var tag = try reader.uint8()
    for codec in SectionCodec.all where codec.tag == tag {
      try codec.read(&sections, &reader)
      tag = try reader.uint8()
    }
    var additions = SchemaAdditions()
    if tag == SchemaAdditions.tag {
      additions = try SchemaAdditions(from: &reader)
      tag = try reader.uint8()
    }
    let version = tag
    guard Self.baseVersions.contains(version) else { throw .badValue("schema version") }
    let epoch = try reader.uint32()
    if version >= 2 { sections.secret = try ClusterSecret(from: &reader) }
    sections.schema = try Schema(from: &reader, version: version, additions: additions, known: known.schema)
    if version >= 3 { sections.topology = try DataHosts(from: &reader, version: version) }
    self.init(epoch: epoch, sections: sections)
  }

  public var encoded: [UInt8] {
    var writer = ByteWriter()
    encode(to: &writer)
    return writer.take()
  }
}

/// Cluster metadata in a message. The receiver decodes it against the metadata that it already has.
public struct EncodedClusterMetadata: ByteCodable {
  public let bytes: [UInt8]

  public init(_ cluster: ClusterMetadata) { bytes = cluster.encoded }

  public func encode(to writer: inout ByteWriter) { writer.append(bytes) }

  public init(from reader: inout ByteReader) throws(DecodeError) { bytes = try reader.bytes(reader.remaining) }
}

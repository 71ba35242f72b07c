// New cluster metadata, which the receiver adopts and passes on to further nodes.

import Base
import Data

struct RelayedPush: ByteCodable {
  var leader: UUID
  var hosts: [UUID]
  var cluster: EncodedClusterMetadata

  func encode(to writer: inout ByteWriter) {
    writer.uuid(leader)
    writer.list(hosts)
    cluster.encode(to: &writer)
  }
}

extension RelayedPush {
  init(from reader: inout ByteReader) throws(DecodeError) {
    leader = try reader.uuid()
    hosts = try reader.list(max: SchemaCommand.maxMembers)
    cluster = try EncodedClusterMetadata(from: &reader)
  }
}

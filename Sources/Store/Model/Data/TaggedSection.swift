// The optional sections of the cluster metadata's record, each stored as a tag byte followed by its own encoding.

import Base

/// To add a section:
/// 1. Conform its type with an unused tag, 10 or higher, and give it a property in `ClusterMetadata.Sections`.
/// 2. Append it to `SectionCodec.all`.
/// 3. Give the `SchemaChange.Action` that fills it a new feature level. Sections have no length, so a release cannot
///    skip one that it does not know; the level keeps the section empty, and so unwritten, until every node knows it.
protocol TaggedSection {
  /// Tags 1 to 5 are the versions of the base record.
  static var tag: UInt8 { get }
  /// An empty section is not written.
  var isEmpty: Bool { get }
  func encode(to writer: inout ByteWriter)
  init(from reader: inout ByteReader) throws(DecodeError)
}

/// Writes and reads one tagged section.
struct SectionCodec {
  /// In the order of the record. The level is first, so that an older release reports it rather than an unknown tag.
  static var all: [SectionCodec] { [SectionCodec(\.level), SectionCodec(\.roles), SectionCodec(\.serviceLevels)] }

  let tag: UInt8
  /// Writes the tag and the section, or nothing.
  let write: (ClusterMetadata.Sections, inout ByteWriter) -> Void
  /// Reads what follows the tag.
  let read: (inout ClusterMetadata.Sections, inout ByteReader) throws(DecodeError) -> Void

  private init<Section: TaggedSection>(_ path: WritableKeyPath<ClusterMetadata.Sections, Section>) {
    tag = Section.tag
    write = { sections, writer in
      let section = sections[keyPath: path]
      if section.isEmpty { return }
      writer.uint8(Section.tag)
      section.encode(to: &writer)
    }
    read = { (sections: inout ClusterMetadata.Sections, reader: inout ByteReader) throws(DecodeError) in
      sections[keyPath: path] = try Section(from: &reader)
    }
  }
}

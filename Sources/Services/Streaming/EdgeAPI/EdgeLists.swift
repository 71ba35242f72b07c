// The two lists that an edge downloads. A list's version is a hash of its bytes.

import Base
import Codec
import Media

public enum EdgeList: String, CaseIterable, Sendable {
  /// `PlannedFiles`.
  case plan
  /// `KeySet` of the `cacheKey` of every file that may be cached.
  case allowed

  /// A file's name with its length, and its size.
  private static let maxItemBytes = 81
  /// How many files the plan of an edge may have.
  public static let maxPlannedFiles = plan.maxBytes / maxItemBytes

  public var maxBytes: Int { self == .plan ? 192 << 20 : 48 << 20 }

  public static func version(of bytes: [UInt8]) -> String { String(XXH3.hash(bytes), radix: 36) }
}

/// The files that one edge should hold, the most valuable first.
public struct PlannedFiles: ByteCodable, Sendable {
  public struct Item: Sendable {
    public let file: PublishedFile
    public let sizeBytes: Int64

    public init(file: PublishedFile, sizeBytes: Int64) {
      self.file = file
      self.sizeBytes = sizeBytes
    }
  }

  public let items: [Item]

  public init(_ items: [Item]) { self.items = items }

  public func encode(to writer: inout ByteWriter) {
    writer.list(items) { writer, item in
      writer.lengthPrefixed(item.file.name)
      writer.count(Int(item.sizeBytes))
    }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    items = try reader.list { reader throws(DecodeError) in
      guard let file = PublishedFile(name: try reader.lengthPrefixedString()) else { throw .badValue("file name") }
      return Item(file: file, sizeBytes: Int64(try reader.number()))
    }
  }
}

public struct KeySet: ByteCodable, Sendable {
  public let keys: Set<UInt64>

  public init(_ keys: some Sequence<UInt64>) { self.keys = Set(keys) }

  public func encode(to writer: inout ByteWriter) { writer.list(keys.sorted()) { $0.uint64($1) } }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    keys = Set(try reader.list { reader throws(DecodeError) in try reader.uint64() })
  }
}

extension PublishedFile {
  /// The start of its SHA-256.
  public var cacheKey: UInt64 { sha256.utf8.prefix(16).reduce(0) { $0 << 4 | UInt64(Hex.digit($1) ?? 0) } }
}

extension ByteCodable {
  /// Nil unless the bytes are exactly one value.
  public static func decoded(_ bytes: [UInt8]) -> Self? {
    try? bytes.withReader { (reader: inout ByteReader) throws(DecodeError) in
      let value = try Self(from: &reader)
      try reader.expectEnd()
      return value
    }
  }
}

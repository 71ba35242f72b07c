// Serves a track's segments as objects of their own, cut from its one file.

import Base
import HTTP
import Media
import Web
import World

/// Loop-bound.
final class TrackParts {
  private static let maxIndexes = 4096
  /// A track of two hours takes up to 60 KiB.
  private static let maxIndexBytes = 32 << 20

  private let source: any MediaSource
  private let loads: SharedWork<PublishedFile, SegmentIndex>
  private var indexes = BoundedCache<PublishedFile, SegmentIndex>(capacity: maxIndexes)
  private var indexBytes = 0

  init(source: any MediaSource, spawner: Spawner) {
    self.source = source
    loads = SharedWork(spawner: spawner)
  }

  /// The answer to a GET or HEAD. A range counts from the part's start, and ends with it.
  func serve(_ name: String, of fileName: String, _ head: RequestHead, caching: Representation.Caching) async throws
    -> WebResponse
  {
    guard let file = PublishedFile(name: fileName), let part = TrackPart(name: name),
      let span = try await index(of: file).range(of: part)
    else { throw Problem.notFound() }
    func inFile(_ range: Range<Int64>) -> Range<Int64> {
      span.lowerBound + range.lowerBound..<span.lowerBound + range.upperBound
    }
    let sizeBytes = Int64(span.count)
    let representation = Representation(file, sizeBytes: sizeBytes, variant: "\(fileName)/\(name)", caching: caching)
    let whole = try await source.content(of: file) { _ in representation.ranges(for: head).map(inFile) }
    return try representation.answer(head, from: MediaContent(sizeBytes: sizeBytes) { whole.parts(inFile($0)) })
  }

  /// - Throws: 404 if the file is no track.
  func index(of file: PublishedFile) async throws -> SegmentIndex {
    if let known = indexes.get(file) { return known }
    guard file.type == "mp4" else { throw Problem.notFound() }
    return try await loads.value(for: file) { [self] in
      let index: SegmentIndex
      do { index = try await load(file) } catch is DecodeError { throw Problem.notFound("The file has no segments.") }
      indexBytes += index.memoryBytes - (indexes.set(file, index)?.1.memoryBytes ?? 0)
      while indexBytes > Self.maxIndexBytes, let oldest = indexes.removeOldest() { indexBytes -= oldest.1.memoryBytes }
      return index
    }
  }

  private func load(_ file: PublishedFile) async throws -> SegmentIndex {
    var head = try await read(file, maxBytes: Int64(SegmentIndex.searchBytes))
    let end = try SegmentIndex.indexRange(in: head.bytes).upperBound
    if end > head.bytes.count { head = try await read(file, maxBytes: end) }
    return try SegmentIndex(head: head.bytes, fileBytes: head.fileBytes)
  }

  private func read(_ file: PublishedFile, maxBytes: Int64) async throws -> (bytes: [UInt8], fileBytes: Int64) {
    let content = try await source.content(of: file) { [0..<min($0, maxBytes)] }
    return (try await Self.bytes(of: content.parts(0..<min(content.sizeBytes, maxBytes))), content.sizeBytes)
  }

  private static func bytes(of parts: [WebBodyPart]) async throws -> [UInt8] {
    var all: [UInt8] = []
    for part in parts {
      switch part {
      case .bytes(let bytes): all += bytes
      case .file(let file, let offset, let count): all += try await file.read(at: offset, count: Int(count))
      case .later(_, let make): all += try await bytes(of: make())
      }
    }
    return all
  }
}

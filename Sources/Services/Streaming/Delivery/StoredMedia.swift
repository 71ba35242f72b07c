// A node's own files as the source of what it serves.

import HTTP
import Media
import MediaStore
import Web
import World

extension FileStore: MediaSource {
  public func content(of file: PublishedFile, for ranges: (Int64) -> [Range<Int64>]) async throws -> MediaContent {
    let opened = try await open(file) { ranges($0).map { $0.prefix(MediaContent.stretchBytes) } }
    return MediaContent(sizeBytes: opened.sizeBytes) { self.parts($0, of: file, opened) }
  }

  /// - Parameter opened: with the first stretch of the range checked.
  private func parts(_ range: Range<Int64>, of file: PublishedFile, _ opened: any DiskFile) -> [WebBodyPart] {
    let first = range.prefix(MediaContent.stretchBytes)
    let checked = WebBodyPart.file(opened, offset: first.lowerBound, count: Int64(first.count))
    let rest = first.upperBound..<range.upperBound
    guard !rest.isEmpty else { return [checked] }
    let later = WebBodyPart.later(count: Int64(rest.count)) {
      try await self.content(of: file) { [rest.clamped(to: 0..<$0)] }.parts(rest)
    }
    return [checked, later]
  }
}

extension FileStoreFailure: ProblemConvertible {
  public var problem: Problem {
    guard self == .damaged else { return .notFound() }
    return Problem(
      503, "damaged", "The file is damaged or missing on this node", "No intact copy is reachable. Try again later.",
      retryAfterSeconds: 5)
  }
}

extension WebResponse {
  /// A file as it stands, for another node.
  init(whole file: any DiskFile) {
    self.init(head: ResponseHead(200), parts: [.file(file, offset: 0, count: file.sizeBytes)])
    head.add("Content-Type", "application/octet-stream")
    head.add("Cache-Control", "no-store")
  }

  /// The whole file, unless the header `Range` asks for exactly one part of it.
  init(_ file: any DiskFile, range header: String?) {
    self.init(whole: file)
    guard case .ranges(let ranges) = RangeRequest(header, sizeBytes: file.sizeBytes), ranges.count == 1 else { return }
    let range = ranges[0]
    var head = head
    head.status = 206
    head.add("Content-Range", "bytes \(range.lowerBound)-\(range.upperBound - 1)/\(file.sizeBytes)")
    self.init(head: head, parts: [.file(file, offset: range.lowerBound, count: Int64(range.count))])
  }
}

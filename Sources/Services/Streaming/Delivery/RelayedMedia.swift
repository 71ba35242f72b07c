// Behind a load balancer a node is asked for files that it does not hold. It relays the wanted ranges from a holder,
// which checks them, and stores nothing: fetching the file would stall the viewer and put every title on every node.

import Base
import Media
import MediaStore
import Web
import World

/// Loop-bound.
final class RelayedMedia: MediaSource {
  /// Marks a relayed request, which is not relayed again.
  static let header = "Marquee-Relayed"
  /// A connection holds about this much in memory.
  private static let pieceBytes = 1 << 20
  private static let maxTries = 3

  private let store: FileStore
  private let addresses: MediaAddresses
  private let clock: any Clock
  private var holders = BoundedCache<PublishedFile, OtherNodes.Holder>(capacity: 16_384)

  init(store: FileStore, addresses: MediaAddresses, clock: any Clock) {
    self.store = store
    self.addresses = addresses
    self.clock = clock
  }

  func content(of file: PublishedFile, for ranges: (Int64) -> [Range<Int64>]) async throws -> MediaContent {
    guard try await !store.has(file), let size = await holder(of: file)?.sizeBytes else {
      do { return try await store.content(of: file, for: ranges) } catch FileStoreFailure.missing {
        // A node signed its URL, so its holders are down. A CDN would take a 404 as final.
        throw FileStoreFailure.damaged
      }
    }
    // The first piece is fetched before the response starts, so that a failure still has a status.
    let first = ranges(size).first ?? 0..<0
    let firstParts = try await parts(first, of: file)
    return MediaContent(sizeBytes: size) { $0 == first ? firstParts : self.later($0, of: file) }
  }

  /// Playlists are small, so the store fetches and keeps them, unless the disk is full.
  func text(_ file: PublishedFile) async throws -> String {
    do { return try await store.text(file) } catch {
      guard let size = await holder(of: file)?.sizeBytes, (1...FileStore.maxTextBytes).contains(size) else {
        throw error
      }
      return String(decoding: try await fetch(file, range: 0..<size), as: UTF8.self)
    }
  }

  func checksums(of file: PublishedFile) async throws -> BlockChecksums {
    guard try await !store.has(file), await holder(of: file) != nil else { return try await store.checksums(of: file) }
    let signed = try await fetch(file, range: nil)
    return try (addresses.verified(signed, about: file) ?? []).withReader { reader throws(DecodeError) in
      try BlockChecksums(from: &reader)
    }
  }

  private func parts(_ range: Range<Int64>, of file: PublishedFile) async throws -> [WebBodyPart] {
    guard !range.isEmpty else { return [] }
    let piece = range.prefix(Self.pieceBytes)
    return [.bytes(try await fetch(file, range: piece))] + later(piece.upperBound..<range.upperBound, of: file)
  }

  private func later(_ range: Range<Int64>, of file: PublishedFile) -> [WebBodyPart] {
    range.isEmpty ? [] : [.later(count: Int64(range.count)) { try await self.parts(range, of: file) }]
  }

  private func holder(of file: PublishedFile, besides tried: [MediaNode] = []) async -> OtherNodes.Holder? {
    if let known = holders.get(file), store.others.isLive(known.node), !tried.contains(known.node) { return known }
    let found = await store.others.holder(of: .copy(file.name), besides: tried)
    if let found { holders.set(file, found) }
    return found
  }

  /// - Parameter range: nil for the file's checksums.
  private func fetch(_ file: PublishedFile, range: Range<Int64>?) async throws -> [UInt8] {
    let span = range.map { "\($0.lowerBound)-\($0.upperBound - 1)" }
    let headers = [FetchHeader(Self.header, "1")] + (span.map { [FetchHeader("Range", "bytes=\($0)")] } ?? [])
    var tried: [MediaNode] = []
    while tried.count < Self.maxTries, let holder = await holder(of: file, besides: tried) {
      let answer = try? await store.others.ask(
        .get, addresses.fillPath(file, nowSeconds: clock.wallSeconds), at: holder.node.httpAddress,
        query: range == nil ? "?\(MediaFiles.checksumsParameter)" : "", headers: headers,
        maxBytes: Int64(BlockChecksums.maxEncodedBytes))
      if let answer, answer.isSuccess {
        if answer.header("Content-Range") == span.map({ "bytes \($0)/\(holder.sizeBytes)" }) { return answer.body }
        // The size was that of a truncated copy, and must not reach a client.
        holders.remove(file)
        break
      }
      holders.remove(file)
      tried.append(holder.node)
    }
    throw FileStoreFailure.damaged
  }
}

// Files that come in by HTTP: streamed to the disk piece by piece, bounded, hashed as they pass, and given their name
// only when they are whole and on the disk. A broken upload leaves nothing.

import Base
import Crypto
import HTTP
import Web
import World

/// A file that was received.
public struct ReceivedFile: Equatable, Sendable {
  var sizeBytes: Int64
  /// 64 hexadecimal digits.
  var sha256: String
}

/// Receives files into one directory below the disk's root. Loop-bound.
final class FileReceiver {
  /// Between two looks at the space that is left: others take of it too.
  static let bytesBetweenLooks: Int64 = 64 << 20

  private let world: World
  private let directory: String

  init(world: World, directory: String) {
    self.world = world
    self.directory = directory
  }

  /// Streams a body into `directory/path`, replacing what was there.
  /// - Parameters:
  ///   - path: below the directory; slashes make directories.
  ///   - announcedBytes: the body's length where the client said it, to be refused before it comes.
  ///   - taking: called with the bytes of each piece before it is written; what it throws ends the upload.
  ///   - expectedSHA256: where given, a body with another digest is refused with 422.
  /// - Throws: a problem; then nothing is left of the body.
  func receive(
    _ path: String, body: RequestBody, announcedBytes: UInt64?, expectedSHA256: String? = nil, mayBeEmpty: Bool = true,
    taking: (Int) throws -> Void = { _ in }
  ) async throws(Problem) -> ReceivedFile {
    do {
      let temporary = "\(directory)/.incoming-\(Hex.encode(world.entropy.bytes(12)))"
      try await world.disk.makeDirectories(directory)
      try await makeSure(of: Int64(clamping: announcedBytes ?? 0), for: path)
      let file = try await world.disk.open(temporary, .create)
      do {
        let received = try await copy(body, to: file, named: path, taking)
        file.close()
        // Before it takes the place of an earlier file of this name.
        guard mayBeEmpty || received.sizeBytes > 0 else { throw Problem.badRequest("The upload is empty.") }
        if let expectedSHA256, expectedSHA256.lowercased() != received.sha256 {
          throw Problem(422, "digest", "The checksum does not match", "The body's SHA-256 is \(received.sha256).")
        }
        if let slash = path.lastIndex(of: "/") {
          try await world.disk.makeDirectories("\(directory)/\(path[..<slash])")
        }
        try await world.disk.rename(temporary, to: "\(directory)/\(path)")
        return received
      } catch {
        file.close()
        try? await world.disk.remove(temporary)
        throw error
      }
    } catch {
      throw Problem(error)
    }
  }

  private func makeSure(of bytes: Int64, for path: String) async throws {
    guard try await bytes <= world.disk.space().spareBytes else { throw DiskFailure.full(path) }
  }

  private func copy(
    _ body: RequestBody, to file: any DiskFile, named path: String, _ taking: (Int) throws -> Void
  ) async throws -> ReceivedFile {
    var hash = SHA256()
    var sizeBytes: Int64 = 0
    var nextLook = Self.bytesBetweenLooks
    while let piece = try await body.next() {
      if sizeBytes >= nextLook {
        try await makeSure(of: 0, for: path)
        nextLook += Self.bytesBetweenLooks
      }
      try taking(piece.count)
      hash.update(piece)
      try await file.write(piece, at: sizeBytes)
      sizeBytes += Int64(piece.count)
    }
    try await file.sync()
    return ReceivedFile(sizeBytes: sizeBytes, sha256: Hex.encode(hash.finish()))
  }

  /// Removes what uploads that never ended left behind; for the node's start.
  func sweep() async {
    guard let names = try? await world.disk.list(directory) else { return }
    for name in names where name.hasPrefix(".incoming-") {
      try? await world.disk.remove("\(directory)/\(name)")
    }
  }
}

/// Uploaded clips, each under its UUID. Loop-bound.
final class Uploads {
  static let taken = Problem(
    409, "upload-there", "This upload_id is already in use", "Generate a new UUID for each upload.")

  private let disk: any Disk
  let directory: String
  private let receiver: FileReceiver
  private let maxBytesOfOne: Int64
  /// Clips that have come in this life, or are coming: whose each is, and its bytes so far. Those of before count for
  /// nobody.
  private var owned: [UUID: (owner: String, bytes: Int64)] = [:]
  /// By owner.
  private var ownedBytes: [String: Int64] = [:]
  private var coming: Set<UUID> = []

  /// - Parameters:
  ///   - directory: below the disk's root.
  ///   - maxBytesOfOne: of the clips that wait here for one owner.
  init(world: World, directory: String, maxBytesOfOne: Int64) {
    self.maxBytesOfOne = maxBytesOfOne
    disk = world.disk
    self.directory = directory
    receiver = FileReceiver(world: world, directory: directory)
  }

  /// Streams a clip in; see `FileReceiver.receive`. An empty one is refused, and one whose id another one has: ids are
  /// drawn by clients, and nobody takes another's clip away.
  func receive(
    _ id: UUID, of owner: String, body: RequestBody, announcedBytes: UInt64?
  ) async throws(Problem) -> ReceivedFile {
    let isNew = coming.insert(id).inserted
    defer { if isNew { coming.remove(id) } }
    guard isNew, try await !isThere(id) else { throw Self.taken }
    if announcedBytes.map({ $0 > maxBytesOfOne - ownedBytes[owner, default: 0] }) ?? true {
      try await disownUsedUp(of: owner)
    }
    try own(id, Int64(clamping: announcedBytes ?? 0), owner, isSure: false)
    do throws(Problem) {
      return try await receiver.receive(id.description, body: body, announcedBytes: announcedBytes, mayBeEmpty: false) {
        try self.own(id, Int64($0), owner)
      }
    } catch {
      disown(id)
      throw error
    }
  }

  /// Refuses what the disk or the owner's quota has no room for.
  func makeRoom(_ bytes: Int64, for id: UUID, of owner: String) async throws {
    try await disownUsedUp(of: owner)
    try own(id, bytes, owner, isSure: false)
    try await disk.makeDirectories(directory)
    let spare = try await disk.space().spareBytes
    guard bytes > spare else { return }
    throw Problem(
      507, "disk-full", "The node has too little disk space",
      "The upload needs \(bytes > 0 ? byteSizeText(bytes) : "more"), and \(byteSizeText(max(0, spare))) can be used."
        + " Free some space, or upload to another node.")
  }

  /// Gives a clip another id, which none has.
  func rename(_ source: UUID, to id: UUID) async throws {
    guard coming.insert(id).inserted else { throw Self.taken }
    defer { coming.remove(id) }
    guard try await !isThere(id) else { throw Self.taken }
    try await disk.rename(path(source), to: path(id))
    disown(id)
    owned[id] = owned.removeValue(forKey: source)
  }

  /// Counts bytes of a clip.
  /// - Parameter isSure: they have come, and are not only announced.
  func own(_ id: UUID, _ bytes: Int64, _ owner: String, isSure: Bool = true) throws(Problem) {
    let all = ownedBytes[owner, default: 0]
    guard bytes <= maxBytesOfOne - all else {
      throw Problem(
        413, "quota", "Upload quota exceeded on this node",
        "This one needs \(byteSizeText(bytes)) more, and your pending uploads use \(byteSizeText(all)) of"
          + " \(byteSizeText(maxBytesOfOne)) (limits.uploads_mib). Encode them, or upload to another node."
          + " An abandoned upload is deleted after a day.")
    }
    guard isSure else { return }
    ownedBytes[owner] = all + bytes
    owned[id] = (owner, (owned[id]?.bytes ?? 0) + bytes)
  }

  /// A clip that is encoded on this node is removed without a request, and must not count for ever.
  private func disownUsedUp(of owner: String) async throws(Problem) {
    for id in owned.filter({ $0.value.owner == owner }).keys.sorted() where !coming.contains(id) {
      if try await !isThere(id) { disown(id) }
    }
  }

  private func disown(_ id: UUID) {
    guard let clip = owned.removeValue(forKey: id), let all = ownedBytes[clip.owner] else { return }
    ownedBytes[clip.owner] = all == clip.bytes ? nil : all - clip.bytes
  }

  /// Whether a clip may be put where one may be already. Clients are told no tag, so theirs is never the right one.
  func precondition(_ id: UUID, _ head: RequestHead) async throws(Problem) -> Precondition {
    Precondition(head, tag: try await isThere(id) ? "" : nil)
  }

  private func isThere(_ id: UUID) async throws(Problem) -> Bool {
    do throws(DiskFailure) { return try await disk.status(path(id)) != nil } catch { throw Problem(error) }
  }

  /// Below the disk's root.
  func path(_ id: UUID) -> String { "\(directory)/\(id)" }

  /// Removes a clip; one that is not there is fine.
  func remove(_ id: UUID) async throws(Problem) {
    do throws(DiskFailure) { try await disk.remove(path(id)) } catch { throw Problem(error) }
    disown(id)
  }

  func sweep() async { await receiver.sweep() }
}

// An open backup target. Every object but the marker, the erasures and the locks is in an `Envelope`.
//
//     marquee-backup.json    the format, the cluster that writes here, its first history, and checks of key and secret
//     backups/NAME           a base backup's `Manifest`, written last
//     data/AB/HASH           a chunk of rows, of logged writes or of a media file, named by its contents
//     media/AB/NAME          the chunks of a media file
//     published/NAME         media files that were published between two base backups
//     log/PERIOD/NAME        a part of one node's write log (`LogObject`)
//     rings/NAME             a `RingChange`
//     erasures/PERIOD/NAME   an `Erasure`
//     locks/NAME             a `TargetLock`
//     last-test              the outcome of the last restore test

import Base
import Crypto
import World

/// Loop-bound.
public final class BackupTarget {
  public enum Use {
    case reading
    /// Needs no key, so that erasures still reach a target from before the key was changed.
    case addingErasures
    /// Only the cluster that began a target, or has adopted it, may add backups and logs.
    case writing(cluster: String, mayBegin: Bool)
  }

  /// How many requests one operation has under way at most.
  public static let maxRequests = 32
  private static let readAheadBytes = 8 << 20
  private static let markerKey = "marquee-backup.json"
  /// Format 2 has histories. A cluster converts a target to it before it adds a backup.
  private static let formats: ClosedRange<Int64> = 1...2
  private static let maxMarkerBytes = 4096
  /// What a new target's folder may already have.
  private static let harmlessNames: Set = ["lost+found", FolderStore.temporaryFolder, markerKey]

  public let address: TargetAddress
  /// The ID of the cluster whose backups these are.
  public private(set) var cluster = ""
  /// Nil until a cluster has claimed the target.
  public private(set) var secretCheck: String?
  /// The history that began when the cluster adopted the target from the one that it was restored from.
  public private(set) var firstHistory = History.first
  /// Is told the stored size of each object that is read or written.
  public var didTransfer: (Int) -> Void = { _ in }
  /// Bytes that were written through this object.
  public private(set) var uploadedBytes: Int64 = 0
  let store: any ObjectStore
  let world: World
  private let envelope: Envelope
  private var format = BackupTarget.formats.lowerBound
  /// The target's own, which is not this node's if it was opened without the key.
  private var keyCheck: String?

  /// - Parameter key: nil if backups are not encrypted.
  public init(_ address: TargetAddress, store: any ObjectStore, key: [UInt8]?, for use: Use, world: World) async throws
  {
    self.address = address
    self.store = store
    self.world = world
    envelope = Envelope(key: key)
    keyCheck = envelope.keyCheck
    var stored = try await store.get(Self.markerKey, maxBytes: Self.maxMarkerBytes)
    if stored == nil, case .writing(let cluster, mayBegin: true) = use { stored = try await begin(for: cluster) }
    guard let stored else {
      throw BackupFailure(
        "\(address) has no backups yet, or is no target: check the name, and that the node can see it")
    }
    let marker = (try? JSON(parsing: stored)) ?? .null
    try check(marker: marker)
    if case .addingErasures = use { return }
    try check(keyOf: marker)
    if case .writing(let own, _) = use, own != cluster { throw ownershipRefusal }
  }

  /// Why another cluster may not change the target.
  public var ownershipRefusal: BackupFailure {
    BackupFailure(
      "\(address) has the backups of another cluster: give this cluster a folder of its own. If it was restored from"
        + " them and replaces that cluster, run `marquee backup adopt \(address)`")
  }

  private func begin(for cluster: String) async throws -> [UInt8]? {
    let names = try await store.list("")
    // Another node may have been faster.
    if names.contains(Self.markerKey) { return try await store.get(Self.markerKey, maxBytes: Self.maxMarkerBytes) }
    if let other = names.first(where: { !Self.harmlessNames.contains($0) }) {
      throw BackupFailure("\(address) contains \"\(other)\" but no \(Self.markerKey): choose a new or empty folder")
    }
    return try await putMarker(cluster: cluster, format: format, secretCheck: nil)
  }

  /// Names the secret of the cluster that may write here.
  /// - Parameter converts: otherwise earlier releases can still read the target.
  public func claim(secretCheck: String, converts: Bool = true) async throws {
    let wanted = converts ? Self.formats.upperBound : format
    guard secretCheck != self.secretCheck || wanted != format else { return }
    _ = try await putMarker(cluster: cluster, format: wanted, secretCheck: secretCheck)
    format = wanted
    self.secretCheck = secretCheck
  }

  /// Gives the target to a restored cluster. The original can then no longer write here.
  public func transfer(to cluster: String, secretCheck: String, firstHistory: History) async throws {
    self.firstHistory = firstHistory
    _ = try await putMarker(cluster: cluster, format: Self.formats.upperBound, secretCheck: secretCheck)
    format = Self.formats.upperBound
    self.cluster = cluster
    self.secretCheck = secretCheck
  }

  /// The newest history that has begun here.
  public func newestHistory() async throws -> History {
    let histories = try await lastLogObjects(since: 0).map(\.history) + bases().map(\.history)
    return histories.reduce(firstHistory, max)
  }

  private func putMarker(cluster: String, format: Int64, secretCheck: String?) async throws -> [UInt8] {
    let marker = JSON.present([
      "format": .integer(format), "cluster": .string(cluster),
      "key_check": keyCheck.map(JSON.string), "secret_check": secretCheck.map(JSON.string),
      "first_history": firstHistory == .first ? nil : .string("\(firstHistory)"),
    ]).utf8
    try await store.put(Self.markerKey, marker)
    return marker
  }

  private func check(marker: JSON) throws(BackupFailure) {
    guard let format = marker["format"]?.integer, let cluster = marker["cluster"]?.string else {
      throw BackupFailure(
        "\(address)/\(Self.markerKey) is not valid: check the name, and backup.s3_endpoint for a bucket")
    }
    guard Self.formats.contains(format) else {
      throw BackupFailure("\(address) has backups of format \(format): use the release that made them, or a newer one")
    }
    self.format = format
    self.cluster = cluster
    secretCheck = marker["secret_check"]?.string
    keyCheck = marker["key_check"]?.string
    firstHistory = marker["first_history"]?.string.flatMap { History($0) } ?? .first
  }

  /// An unencrypted target is refused too. Otherwise, anyone with write access could pass off a forged backup.
  private func check(keyOf marker: JSON) throws(BackupFailure) {
    switch (marker["key_check"]?.string, envelope.keyCheck) {
    case (let theirs, let ours) where theirs == ours: break
    case (nil, _):
      throw BackupFailure("\(address) is not encrypted: use a node without backup.key_file, or begin a new target")
    case (_, nil): throw BackupFailure("\(address) is encrypted: name its key in the node's backup.key_file")
    default:
      throw BackupFailure(
        "the key in backup.key_file is not the one that \(address) is encrypted with: use a node that has that key")
    }
  }

  // MARK: Objects

  func put(_ key: String, _ bytes: [UInt8]) async throws {
    let nonce = world.entropy.bytes(SealingKey.nonceBytes)
    let wrapped = try await world.workers.run { [envelope] in envelope.wrap(bytes, as: key, nonce: nonce) }
    try await store.put(key, wrapped)
    uploadedBytes += Int64(wrapped.count)
    didTransfer(wrapped.count)
  }

  /// - Returns: nil if there is no such object.
  func find(_ key: String) async throws -> [UInt8]? {
    guard let stored = try await store.get(key, maxBytes: Envelope.maxBytes) else { return nil }
    didTransfer(stored.count)
    guard let bytes = try await world.workers.run({ [envelope] in envelope.unwrap(stored, as: key) }) else {
      throw damage(key)
    }
    return bytes
  }

  func get(_ key: String) async throws -> [UInt8] {
    guard let bytes = try await find(key) else { throw absence(key) }
    return bytes
  }

  func get<Value>(_ key: String, _ decode: (inout ByteReader) throws(DecodeError) -> Value) async throws -> Value {
    try decoding(try await get(key), of: key, decode)
  }

  func decoding<Value>(
    _ bytes: [UInt8], of key: String, _ decode: (inout ByteReader) throws(DecodeError) -> Value
  ) throws -> Value {
    do { return try bytes.withReader(decode) } catch { throw damage(key) }
  }

  /// Visits the objects in order, and reads ahead: the smaller they are, the further.
  func getEach(_ keys: [String], _ visit: (_ index: Int, Result<[UInt8], any Error>) async throws -> Void) async throws
  {
    var ahead: [Pending<[UInt8]>] = []
    var limit = 4
    for index in keys.indices {
      try Task.checkCancellation()
      for key in keys[index...].prefix(limit).dropFirst(ahead.count) {
        ahead.append(world.spawner.begin { try await self.get(key) })
      }
      let result = await ahead.removeFirst().result()
      let bytes = (try? result.get().count) ?? 0
      limit = min(limit + 2, Self.maxRequests, 2 + Self.readAheadBytes / (bytes + 1))
      try await visit(index, result)
    }
  }

  func damage(_ key: String) -> BackupFailure {
    BackupFailure("\(address)/\(key) is truncated or altered", isDamage: true)
  }

  private func absence(_ key: String) -> BackupFailure { BackupFailure("\(address)/\(key) is missing", isDamage: true) }

  // MARK: Chunks

  static func key(ofChunk name: String) -> String { "data/\(name.prefix(2))/\(name)" }

  /// Uploads the bytes unless the target has them. The caller must hold a lock.
  /// - Returns: the chunk's name.
  public func putChunk(_ bytes: [UInt8]) async throws -> String {
    let name = try await world.workers.run { [envelope] in envelope.name(of: bytes) }
    let key = Self.key(ofChunk: name)
    if try await !store.has(key) { try await put(key, bytes) }
    return name
  }

  // MARK: The last test

  public func record(test outcome: JSON) async throws { try await put("last-test", outcome.utf8) }

  public func lastTest() async throws -> JSON? { try await find("last-test").flatMap { try? JSON(parsing: $0) } }
}

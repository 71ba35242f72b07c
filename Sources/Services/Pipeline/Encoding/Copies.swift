// Files between nodes, over HTTP: a worker fetches the clip from the node it was uploaded to, and puts what it
// published onto other nodes, which check each file's digest before they keep it.

import Base
import Media
import MediaStore
import World

/// What the service knows of the cluster; given by whoever assembles the node.
public protocol EncodingDirectory: MediaDirectory {
  /// Whether this node is the first live replica of a partition of keyspace `marquee`; false while there is no
  /// such keyspace.
  /// - Parameter partitionKey: serialized.
  func isFirstLiveReplica(ofPartition partitionKey: [UInt8]) -> Bool
  /// How many replicas that keyspace has, over all datacenters.
  var replicationFactor: Int { get }
  /// Whether the cluster is being restored, so that its tables are incomplete.
  var isRestoring: Bool { get }
  var isClockWrong: Bool { get }
}

/// Loop-bound.
final class Copies {
  /// A file here, and where another node takes it.
  typealias Copy = (file: String, to: MediaPath)

  /// Rounds over the other nodes before an attempt gives up.
  private static let maxRounds = 6
  private static let pause = Duration.seconds(5)

  private let world: World
  private let directory: any EncodingDirectory
  private let files: FileStore
  private let localHostID: String
  private let paths: EncodingPaths
  private let maxUploadBytes: Int64

  init(
    world: World, directory: any EncodingDirectory, files: FileStore, localHostID: String,
    paths: EncodingPaths,
    maxUploadBytes: Int64
  ) {
    self.world = world
    self.directory = directory
    self.files = files
    self.localHostID = localHostID
    self.paths = paths
    self.maxUploadBytes = maxUploadBytes
  }

  /// Copies a job's clip from the bucket, or from the node that has it.
  func fetchClip(of job: JobRecord, to absolutePath: String) async throws(MediaFailure) {
    let room = max(1, min(maxUploadBytes, (try? await world.disk.space())?.spareBytes ?? .max))
    if let key = job.source?.key {
      let bucket = try bucket()
      do { return try await bucket.get(key, entityTag: job.source?.version, to: absolutePath, maxBytes: room) } catch {
        throw error.code == .unsupported && room < maxUploadBytes ? .noRoom : error
      }
    }
    guard let address = directory.liveAddress(ofNode: job.uploadNode) else { throw MediaFailure(.clipAway) }
    let response: FetchResponse
    do {
      response = try await files.others.ask(
        .get, .upload("\(job.uploadID)"), at: address, sink: .file(absolutePath: absolutePath), maxBytes: room)
    } catch {
      throw error == .tooLarge(maxBodyBytes: room) && room < maxUploadBytes
        ? .noRoom : MediaFailure(.fetchFailed, "\(error)")
    }
    try Self.check(response)
  }

  /// A part of a job's source, from the same place.
  func fetch(_ range: FileRange, ofSourceOf job: JobRecord) async throws(MediaFailure) -> [UInt8] {
    if let key = job.source?.key { return try await bucket().get(key, entityTag: job.source?.version, range: range) }
    guard let address = directory.liveAddress(ofNode: job.uploadNode) else { throw MediaFailure(.clipAway) }
    let response: FetchResponse
    do {
      response = try await files.others.ask(
        .get, .upload("\(job.uploadID)"), at: address, headers: [FetchHeader("Range", range.headerValue)],
        maxBytes: max(range.count, 1 << 16))
    } catch { throw MediaFailure(.fetchFailed, "\(error)") }
    try Self.check(response)
    return response.body
  }

  private func bucket() throws(MediaFailure) -> Bucket {
    guard let bucket = files.bucket else {
      throw MediaFailure(.bucketFailed, "this node has no bucket (set media.s3_url)")
    }
    return bucket
  }

  private static func check(_ response: FetchResponse) throws(MediaFailure) {
    if response.status == 404 { throw MediaFailure(.clipGone) }
    guard response.isSuccess else { throw MediaFailure(.fetchFailed, "HTTP status \(response.status)") }
  }

  /// A live node that has a completed upload.
  func holder(ofUpload upload: UUID) async -> (hostID: String, sizeBytes: Int64)? {
    if let status = try? await world.disk.status("\(paths.uploads)/\(upload)"), !status.isDirectory {
      return (localHostID, status.sizeBytes)
    }
    return await files.others.holder(of: .upload("\(upload)")).map { ($0.node.hostID, $0.sizeBytes) }
  }

  /// Forgets an upload that is used up, wherever it is. What cannot be reached stays until its node sweeps.
  func removeUpload(_ upload: UUID, at hostID: String) async {
    if hostID == localHostID {
      try? await world.disk.remove("\(paths.uploads)/\(upload)")
      return
    }
    guard let address = directory.liveAddress(ofNode: hostID) else { return }
    _ = try? await files.others.ask(.delete, .upload("\(upload)"), at: address)
  }

  /// Puts all files onto as many nodes as the keyspace has replicas. It insists on two; `Holdings` makes up for the
  /// rest.
  /// - Returns: the host ids of the nodes that have them all.
  func spread(_ files: [PublishedFile]) async throws(MediaFailure) -> [String] {
    try await spread(files.map(published), onto: directory.replicationFactor)
  }

  /// Puts more files of a title onto its holders. It insists on one holder and on two nodes; a holder that is down
  /// fetches them when it needs them.
  func spread(_ added: [PublishedFile], to holders: [String]) async throws(MediaFailure) {
    var reached = [localHostID]
    var failure = MediaFailure(.copyFailed, "no node that stores the title is up")
    for node in files.others.live() where holders.contains(node.hostID) {
      do throws(MediaFailure) {
        for copy in added.map(published) { try await put(copy.file, to: copy.to, at: node.httpAddress) }
        reached.append(node.hostID)
      } catch { failure = error }
    }
    guard reached.contains(where: holders.contains) else { throw failure }
    if reached.count < min(2, directory.replicationFactor, directory.members().count) {
      _ = try await add(added, besides: reached)
    }
  }

  /// Puts any files onto so many nodes, this one among them.
  @discardableResult
  func spread(_ files: [Copy], onto count: Int) async throws(MediaFailure) -> [String] {
    var (holders, rounds) = ([localHostID], 0)
    while holders.count < min(count, directory.members().count) {
      do throws(MediaFailure) { holders.append(try await add(copies: files, besides: holders)) } catch {
        if holders.count > 1 { break }
        rounds += 1
        if rounds == Self.maxRounds { throw error }
        try? await world.spawner.sleep(Self.pause)
      }
    }
    return holders
  }

  /// Puts all files onto one more node that stays.
  /// - Parameter holders: host ids of those that have them.
  /// - Returns: that node's host id.
  func add(_ files: [PublishedFile], besides holders: [String]) async throws(MediaFailure) -> String {
    try await add(copies: files.map(published), besides: holders)
  }

  private func published(_ file: PublishedFile) -> Copy { ("\(paths.media)/\(file.name)", .copy(file.name)) }

  private func add(copies: [Copy], besides holders: [String]) async throws(MediaFailure) -> String {
    try await give(besides: holders) { (address) throws(MediaFailure) in
      for copy in copies { try await put(copy.file, to: copy.to, at: address) }
    }
  }

  /// Puts a clip that is here onto a node that stays.
  /// - Returns: that node's host id.
  func add(upload: UUID) async throws(MediaFailure) -> String {
    try await add(copies: [("\(paths.uploads)/\(upload)", .upload("\(upload)"))], besides: [localHostID])
  }

  /// Has one other node take something: the first that does, from the racks and datacenters with the fewest copies.
  private func give(
    besides holders: [String], _ body: (_ address: String) async throws(MediaFailure) -> Void
  ) async throws(MediaFailure) -> String {
    var failure = MediaFailure(.copyFailed, "no other node is up")
    let holding = directory.members().filter { holders.contains($0.hostID) }
    func crowding(_ node: MediaNode) -> (rack: Int, datacenter: Int) {
      let near = holding.filter { $0.datacenter == node.datacenter }
      return (near.count { $0.rack == node.rack }, near.count)
    }
    let candidates = files.others.live().filter { !$0.isLeaving && !holders.contains($0.hostID) }
    for node in candidates.sorted(by: { crowding($0) < crowding($1) }) {
      do throws(MediaFailure) {
        try await body(node.httpAddress)
        return node.hostID
      } catch {
        failure = error
      }
    }
    throw failure
  }

  private func put(_ file: String, to path: MediaPath, at address: String) async throws(MediaFailure) {
    let url = (directory.origin(at: address) ?? address) + path.text
    let response: FetchResponse
    do {
      let source = try world.disk.absolutePath(file)
      response = try await files.others.ask(.put, path, at: address, body: .file(absolutePath: source))
    } catch {
      throw MediaFailure(.copyFailed, "copying \(file) to \(url): \(error)")
    }
    // 409: a try whose answer was lost has brought it there.
    guard response.isSuccess || response.status == 409 else {
      throw MediaFailure(.copyFailed, "copying \(file) to \(url): HTTP status \(response.status)")
    }
  }
}

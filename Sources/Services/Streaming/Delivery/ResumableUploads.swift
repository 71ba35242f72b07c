// Uploads that go on where they broke off, on any node: a client asks for the offset, sends the rest, and ends with the
// clip's SHA-256. Until then the bytes are an upload under a secret id, made of its own and its owner's name: so it has
// a quota, is fetched by other nodes and is removed after a day as any other, and nobody adds to another's.
//
// Whatever a node has is a beginning of the same clip, so the longest one is the right one, and nothing is agreed on.

import Base
import Crypto
import Media
import MediaStore
import Web
import World

/// Loop-bound.
final class ResumableUploads {
  private struct Upload {
    let id: UUID
    let owner: String
    /// Under which its beginning stands.
    let partID: UUID

    init(_ request: WebRequest, _ secrets: SecretRing) throws(Problem) {
      id = try DeliveryService.uploadID(request)
      owner = UploadForwarder.owner(of: request)
      partID = UUID(bytes: Array(hmacSHA256(key: secrets.first, Array("upload \(id) \(owner)".utf8)).prefix(16))) ?? id
    }
  }

  /// While a hash is behind its file, it reads so many bytes from the disk for each that arrives.
  private static let catchUpFactor: Int64 = 8

  private let uploads: Uploads
  private let world: World
  private let others: OtherNodes
  private let forwarder: UploadForwarder
  private let secrets: SecretRing
  private let maxBytes: Int64
  /// By part, the one request that may write: the newest, since a broken connection can seem open for long.
  private var writers: [UUID: UUID] = [:]
  /// By part.
  private var hashes = BoundedCache<UUID, UploadHash>(capacity: 1024)
  /// By upload ID, with the file's status at the time, since an ID can be used again.
  private var completed = BoundedCache<UUID, (status: DiskStatus?, hash: UploadHash)>(capacity: 1024)

  /// - Parameter maxBytes: of a clip.
  init(_ uploads: Uploads, world: World, others: OtherNodes, secrets: SecretRing, maxBytes: Int64) {
    self.secrets = secrets
    forwarder = UploadForwarder(others: others)
    (self.uploads, self.world, self.others, self.maxBytes) = (uploads, world, others, maxBytes)
  }

  private func size(_ id: UUID) async throws -> Int64? { try await world.disk.status(uploads.path(id))?.sizeBytes }

  /// A part is only ever appended to. If it is shorter than what was hashed, it was removed and has begun again.
  private func hash(of upload: Upload, sizeBytes: Int64) -> UploadHash {
    if let known = hashes.get(upload.partID), known.hashedBytes <= sizeBytes { return known }
    let fresh = UploadHash()
    hashes.set(upload.partID, fresh)
    return fresh
  }

  private func hash(ofCompleted id: UUID) async throws -> UploadHash {
    let status = try await world.disk.status(uploads.path(id))
    if let known = completed.get(id), known.status == status { return known.hash }
    let fresh = UploadHash()
    completed.set(id, (status, fresh))
    return fresh
  }

  private func tooLarge(_ bytes: Int64?) -> Problem {
    let size = bytes.map { "It has \(byteSizeText($0)). " } ?? ""
    return Problem(
      413, "request", "The source file is too large",
      "\(size)The limit is \(byteSizeText(maxBytes)); raise limits.upload_mib to accept it.")
  }

  /// Where an upload continues.
  /// - Parameter total: the whole file's bytes. If given, a file that this node cannot take is refused.
  private func offset(of upload: Upload, total: Int64?) async throws -> Int64 {
    if let bytes = try await size(upload.id) { return bytes }
    if let total, total > maxBytes { throw tooLarge(total) }
    let bytes = try await writing(upload) { try await gather(upload, $0) }
    if let total, total > bytes { try await uploads.makeRoom(total - bytes, for: upload.partID, of: upload.owner) }
    return bytes
  }

  /// Nil if this node is to serve the request.
  private func home(of upload: Upload, _ request: WebRequest) async throws -> MediaNode? {
    guard request.arrival.isBalanced, request.bearer != nil, try await size(upload.id) == nil else { return nil }
    return await forwarder.home(of: upload.id, partID: upload.partID, localBytes: try await size(upload.partID) ?? 0)
  }

  /// Runs a request as the upload's writer.
  /// - Parameter body: is given what throws once a newer request has come.
  private func writing<Value>(_ upload: Upload, _ body: (() throws -> Void) async throws -> Value) async throws -> Value
  {
    let turn = world.entropy.uuid()
    writers[upload.partID] = turn
    defer { if writers[upload.partID] == turn { writers[upload.partID] = nil } }
    return try await body {
      guard writers[upload.partID] != turn else { return }
      throw Problem(
        409, "overtaken", "A newer request has taken over this upload",
        "Send only one request at a time for each upload.")
    }
  }

  /// Brings the longest beginning that any node has to this one.
  /// - Returns: its bytes.
  private func gather(_ upload: Upload, _ checkTurn: () throws -> Void) async throws -> Int64 {
    var bytes = try await size(upload.partID) ?? 0
    let path = MediaPath.upload("\(upload.partID)")
    for node in others.live() {
      guard let theirs = await others.size(of: path, on: node), theirs > bytes else { continue }
      try await uploads.makeRoom(theirs, for: upload.partID, of: upload.owner)
      let temporary = "\(uploads.directory)/.incoming-\(world.entropy.uuid())"
      defer { world.disk.remove(temporary) { _ in } }
      let sink = FetchSink.file(absolutePath: try world.disk.absolutePath(temporary))
      guard let answer = try? await others.ask(.get, path, at: node.httpAddress, sink: sink, maxBytes: maxBytes),
        answer.isSuccess, answer.bodyBytes > bytes
      else { continue }
      try checkTurn()
      try uploads.own(upload.partID, answer.bodyBytes - bytes, upload.owner)
      try await world.disk.rename(temporary, to: uploads.path(upload.partID))
      hashes.remove(upload.partID)
      bytes = answer.bodyBytes
    }
    return bytes
  }

  /// What has come stays, also where the body breaks off; what comes twice is passed over.
  /// - Returns: the bytes that are here now, and on the disk.
  private func append(_ request: WebRequest, to upload: Upload, _ checkTurn: () throws -> Void) async throws -> Int64 {
    var at = try request.query["offset"].integer(in: 0...maxBytes)
    guard try await size(upload.id) == nil else { throw Uploads.taken }
    if try await at > size(upload.partID) ?? 0, case let known = try await gather(upload, checkTurn), at > known {
      throw Problem(
        409, "offset", "Bytes before this offset are missing", "Resume at offset \(known).", pointer: "/offset")
    }
    try await uploads.makeRoom(Int64(clamping: request.announcedBytes ?? 0), for: upload.partID, of: upload.owner)
    let file = try await world.disk.open(uploads.path(upload.partID), .write)
    defer { file.close() }
    let hash = hash(of: upload, sizeBytes: file.sizeBytes)
    while let piece = try await request.body.next() {
      let new = Array(piece.dropFirst(Int(max(0, file.sizeBytes - at))))
      at += Int64(piece.count)
      guard at <= maxBytes else { throw tooLarge(nil) }
      if at % FileReceiver.bytesBetweenLooks < piece.count {
        try await uploads.makeRoom(0, for: upload.partID, of: upload.owner)
      }
      try checkTurn()
      try uploads.own(upload.partID, Int64(new.count), upload.owner)
      guard !new.isEmpty else { continue }
      let end = file.sizeBytes
      try await file.append(new)
      do { try checkTurn() } catch {
        // Two requests may have written at this offset, and only the disk knows which came last.
        hashes.remove(upload.partID)
        throw error
      }
      hash.take(new, at: end)
      try await hash.catchUp(with: file, maxBytes: Int64(new.count) * Self.catchUpFactor)
    }
    try await file.sync()
    return file.sizeBytes
  }

  /// May be asked again. A clip that is not the one meant is removed everywhere, so that it can begin anew.
  private func end(_ upload: Upload, as expected: UploadChecksum, _ checkTurn: () throws -> Void) async throws
    -> ReceivedFile
  {
    let hasEnded = try await size(upload.id) != nil
    if !hasEnded, try await gather(upload, checkTurn) == 0 {
      if try await size(upload.id) != nil { return try await end(upload, as: expected, checkTurn) }
      throw Problem(404, "no-upload", "No such upload", "No live node has any data for this upload_id.")
    }
    let file = try await world.disk.open(uploads.path(hasEnded ? upload.id : upload.partID), .read)
    defer { file.close() }
    let hash = hasEnded ? try await hash(ofCompleted: upload.id) : hash(of: upload, sizeBytes: file.sizeBytes)
    try await hash.catchUp(with: file)
    let found = hash.result
    if hasEnded {
      guard expected.matches(found) else { throw Uploads.taken }
      return found
    }
    try await file.sync()
    try checkTurn()
    hashes.remove(upload.partID)
    if expected.matches(found) {
      try await uploads.rename(upload.partID, to: upload.id)
      completed.set(upload.id, (try await world.disk.status(uploads.path(upload.id)), hash))
    }
    try await removePart(of: upload)
    guard expected.matches(found) else {
      throw Problem(
        422, "digest", "The checksum does not match",
        "The \(found.sizeBytes) bytes received have the SHA-256 \(found.sha256). Upload again from offset 0.")
    }
    return found
  }

  private func removePart(of upload: Upload) async throws {
    hashes.remove(upload.partID)
    try await uploads.remove(upload.partID)
    for node in others.live() { _ = try? await others.ask(.delete, .upload("\(upload.partID)"), at: node.httpAddress) }
  }

  var routes: [Route] {
    [
      DeliveryService.uploadOffset.rawRoute { [self] request in
        let upload = try Upload(request, secrets)
        let total = try request.query.optional("size_bytes")?.integer(in: 1 ... .max)
        if let node = try await home(of: upload, request) {
          return try await forwarder.askOffset(request, to: upload.partID, total: total, of: node)
        }
        return WebResponse(UploadOffset(offset: try await offset(of: upload, total: total)))
      },
      DeliveryService.uploadBytes(maxBytes: UInt64(maxBytes)).rawRoute { [self] request in
        let upload = try Upload(request, secrets)
        let offset = try request.query["offset"].integer(in: 0...maxBytes)
        if let node = try await home(of: upload, request) {
          return try await forwarder.append(request, to: upload.partID, at: offset, on: node)
        }
        let bytes = try await writing(upload) { try await append(request, to: upload, $0) }
        return WebResponse(UploadOffset(offset: bytes))
      },
      DeliveryService.discardUpload.perform { [self] request, _ in
        let upload = try Upload(request, secrets)
        try await writing(upload) { _ in try await removePart(of: upload) }
      },
      DeliveryService.endUpload.rawRoute { [self] request in
        let upload = try Upload(request, secrets)
        let expected = try UploadChecksum(request: request.json)
        if let node = try await home(of: upload, request) {
          return try await forwarder.complete(request, as: expected, on: node)
        }
        return WebResponse(try await writing(upload) { try await end(upload, as: expected, $0) })
      },
    ]
  }
}

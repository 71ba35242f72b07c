// Uploads a source in parts. The upload's ID is derived from the file, so the same command resumes it later without
// keeping any state.

import Base
import CLI
import Connect
import Crypto
import Delivery
import LocalSystem
import Media
import Web
import World

struct SourceUpload {
  /// A connection that breaks, or a node that restarts, costs one part.
  private static let partBytes = 8 << 20
  /// With its size and modification time, so much of each end tells a file from another.
  private static let sampleBytes = 64 << 10
  /// From this size, what is left of an interrupted upload matters for the quota.
  private static let largeBytes: Int64 = 1 << 30
  /// A node may first have to fetch or hash all that it has of the upload.
  private static let patience = Duration.seconds(900)

  private let path: String
  private let version: FileVersion
  private let client: APIClient
  private let world: World
  private let status: StatusLine
  private let id: UUID
  private var start = 0

  /// Asks the node where the upload continues.
  /// - Parameter purpose: tells uploads of one file apart.
  /// - Throws: if the node cannot take the file.
  init(_ path: String, for purpose: String, client: APIClient, world: World, status: StatusLine) async throws {
    self.path = path
    self.client = client
    self.world = world
    self.status = status
    version = try Files.version(path)
    let ends = try Files.piece(path, at: 0, maxBytes: Self.sampleBytes) + Files.tail(path, maxBytes: Self.sampleBytes)
    let digest = SHA256.digest(Array("\(purpose) \(version)".utf8) + ends)
    id = UUID(bytes: Array(digest.prefix(16))) ?? world.entropy.uuid()
    var question = DeliveryService.uploadOffset.call("\(id)", query: ["size_bytes": "\(version.sizeBytes)"])
    question.idleTimeout = Self.patience
    let answer = try await question.sendRetrying("the upload", through: client, world: world, except: "disk-full")
    start = Int(min(max(0, answer.value.offset), version.sizeBytes))
  }

  /// - Returns: the ID of the completed upload.
  func run() async throws -> UUID {
    let size = Int(version.sizeBytes)
    let sizeText = byteSizeText(version.sizeBytes)
    if start > 0 { status.say("resuming the upload: \(byteSizeText(Int64(start))) of \(sizeText) have arrived") }
    if version.sizeBytes >= Self.largeBytes {
      status.say("upload \(id); if you give it up, run marquee upload discard")
    }
    var hash = SHA256()
    var offset = 0
    while offset < size {
      let isSent = offset < start
      let part = try Files.piece(path, at: offset, maxBytes: min(Self.partBytes, (isSent ? start : size) - offset))
      guard !part.isEmpty, try Files.version(path) == version else { throw changed }
      status.show(
        isSent ? "hashing what has arrived" : "uploading \(sizeText) to \(client.node)", percent: offset * 100 / size)
      hash.update(part)
      if !isSent {
        let call = DeliveryService.uploadBytes().call("\(id)", query: ["offset": "\(offset)"])
        try await put(call.with(.bytes(part), type: "application/octet-stream"))
      }
      offset += part.count
    }
    try await put(DeliveryService.endUpload.call("\(id)", input: UploadChecksum(sha256: Hex.encode(hash.finish()))))
    status.say("uploaded to \(client.node)")
    return id
  }

  private var changed: CommandFailure {
    CommandFailure(
      "\(path) changed during the upload; run the command again once the file is complete",
      status: APIClient.finalStatus)
  }

  private func put(_ call: OperationCall<some APIObject, some APIObject>) async throws {
    var call = call
    call.idleTimeout = Self.patience
    do {
      try await call.sendRetrying("the upload", through: client, world: world)
    } catch var failure as CommandFailure {
      switch failure.problem {
      case "overtaken": failure.message += "\n  another marquee encode is uploading the same file"
      case "upload-there":
        failure.message += "\n  if no other marquee encode is uploading it, touch the file and try again"
      case "digest": failure.message += "\n  run the same command to upload it again"
      default: failure.message += "\n  run the same command to resume the upload"
      }
      throw failure
    }
  }
}

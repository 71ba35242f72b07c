// The file that a job is to encode, as a command was given it, and the request that creates that job.

import Base
import Connect
import Encoding
import LocalSystem
import World

struct JobSource {
  enum Location {
    case upload
    case bucket
    case sharedFolder
  }

  let location: Location
  /// A file's absolute path, or an object's key or URL.
  let path: String

  var fileName: String { String(path.split(separator: "/").last ?? "") }

  init(_ input: String, isInPlace: Bool) {
    if input.hasPrefix("s3:") {
      location = .bucket
      path = input.hasPrefix("s3://") ? input : String(input.dropFirst(3))
    } else if isInPlace {
      location = .sharedFolder
      path = Self.withoutDots(Files.absolute(input))
    } else {
      location = .upload
      path = Files.absolute(input)
    }
  }

  /// The path is for the nodes, and need not exist on this machine.
  private static func withoutDots(_ path: String) -> String {
    var names: [Substring] = []
    for name in path.split(separator: "/") where name != "." {
      if name == ".." { _ = names.popLast() } else { names.append(name) }
    }
    return "/" + names.joined(separator: "/")
  }

  /// Fails for what cannot be uploaded.
  func check() throws {
    guard location == .upload else { return }
    if Files.exists((Files.isFolder(path) ? path : Files.folder(of: path)) + "/ASSETMAP.xml"),
      Files.isFolder(path) || path.lowercased().hasSuffix(".xml")
    {
      throw CommandFailure(
        "\(path) is an IMF package, which cannot be uploaded: add --in-place. It must be below one of the nodes'"
          + " encoding.source_folders")
    }
    guard try Files.size(path) > 0 else { throw CommandFailure("\(path) is empty") }
  }

  /// Asks the node whether it takes the file. Nil for a source that is not uploaded.
  /// - Parameter purpose: tells uploads of one file apart.
  func upload(for purpose: String, _ watch: EncodeWatch) async throws -> SourceUpload? {
    guard location == .upload else { return nil }
    return try await SourceUpload(path, for: purpose, client: watch.client, world: watch.world, status: watch.status)
  }

  /// Runs the upload, if there is one, and creates the job.
  func createJob(_ wishes: EncodeRequest, after upload: SourceUpload?, _ watch: EncodeWatch) async throws -> EncodeJob {
    var body = wishes
    body.uploadID = try await upload?.run()
    if location == .bucket { body.sourceKey = path }
    if location == .sharedFolder { body.sourcePath = path }
    var call = JobRoutes.create.call(input: body)
    call.isOnce = true
    let job = try await call.send("the job", through: watch.client, world: watch.world).value
    guard !job.id.isEmpty else { throw CommandFailure("the node's response has no job_id") }
    return job
  }
}

// Behind a load balancer, the requests of one upload go to different nodes. Each passes its request on to the node that
// has most of the upload, so the source is stored once and no byte is sent again.

import Base
import Crypto
import Media
import MediaStore
import Web
import World

/// Loop-bound.
final class UploadForwarder {
  private static let ownerHeader = "Marquee-Upload-Owner"
  private static let pieceBytes = 4 << 20
  /// Each holds one piece in memory, and one of the threads that also relay media.
  private static let maxRequests = 8
  /// A node that has restarted may have to read all of an upload to complete it.
  private static let completionTimeout = Duration.seconds(900)

  private let others: OtherNodes
  private var requests = 0
  /// By part, the host ID of a node that had no space for more of it. Another node then takes the upload over.
  private var fullNodes = BoundedCache<UUID, String>(capacity: 256)

  init(others: OtherNodes) { self.others = others }

  /// Only another node's request has no bearer.
  static func owner(of request: WebRequest) -> String {
    if let bearer = request.bearer { return bearer.subject }
    return String(decoding: Base64URL.decode((request.head.value(of: ownerHeader) ?? "").utf8) ?? [], as: UTF8.self)
  }

  /// The node that has the completed upload, or more of it than this one.
  func home(of id: UUID, partID: UUID, localBytes: Int64) async -> MediaNode? {
    var longest = localBytes
    var home: MediaNode?
    for node in others.live() where node.hostID != fullNodes.get(partID) {
      guard let bytes = await others.size(of: .upload("\(partID)"), on: node), bytes > longest else { continue }
      longest = bytes
      home = node
    }
    return longest > 0 ? home : await others.holder(of: .upload("\(id)"))?.node
  }

  func askOffset(_ request: WebRequest, to partID: UUID, total: Int64?, of node: MediaNode) async throws -> WebResponse
  {
    let response = try await send(.get, request, query: total.map { "?size_bytes=\($0)" } ?? "", to: node)
    try checkSpace(response, for: partID, on: node)
    return response
  }

  private func checkSpace(_ response: WebResponse, for partID: UUID, on node: MediaNode) throws(Problem) {
    guard response.head.status == 507 else { return }
    fullNodes.set(partID, node.hostID)
    throw Problem.busy("The node that has this upload is full. Ask for the offset, and resume there.")
  }

  func complete(_ request: WebRequest, as checksum: UploadChecksum, on node: MediaNode) async throws -> WebResponse {
    try await send(.put, request, body: .bytes(checksum.json.utf8), to: node, within: Self.completionTimeout)
  }

  func append(_ request: WebRequest, to partID: UUID, at start: Int64, on node: MediaNode) async throws -> WebResponse {
    guard requests < Self.maxRequests else { throw Problem.busy("This node is passing on too many uploads.") }
    requests += 1
    defer { requests -= 1 }
    var offset = start
    while true {
      var piece: [UInt8] = []
      var interruption: (any Error)?
      do {
        while piece.count < Self.pieceBytes, let more = try await request.body.next() { piece += more }
      } catch { interruption = error }
      let response = try await send(.put, request, query: "?offset=\(offset)", body: .bytes(piece), to: node)
      if let interruption { throw interruption }
      try checkSpace(response, for: partID, on: node)
      if response.head.status != 200 || piece.count < Self.pieceBytes { return response }
      offset += Int64(piece.count)
    }
  }

  private func send(
    _ method: FetchMethod, _ request: WebRequest, query: String = "", body: FetchBody = .none, to node: MediaNode,
    within timeout: Duration? = nil
  ) async throws -> WebResponse {
    let owner = FetchHeader(Self.ownerHeader, Base64URL.encode(Array(Self.owner(of: request).utf8)))
    let answer = try? await others.ask(
      method, MediaPath(request.head.target.path), at: node.httpAddress, query: query, headers: [owner], body: body,
      idleTimeout: timeout)
    guard let answer, let type = answer.header("Content-Type") else {
      throw Problem.busy("The node that has this upload does not answer. Ask for the offset, and resume there.")
    }
    var response = WebResponse(answer.status, contentType: type, bytes: answer.body)
    response.head.add("Cache-Control", "no-store")
    return response
  }
}

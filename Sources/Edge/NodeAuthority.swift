// Asks the nodes about streams, and allows for an outage.

import Base
import EdgeAPI
import Media
import Web
import World

/// Loop-bound.
struct NodeAuthority: StreamAuthority {
  /// A player may be waiting.
  private static let timeout = Duration.seconds(3)
  private static let maxTries = 3

  let control: ControlLink
  let fetch: any Fetch
  let entropy: any Entropy
  let graceSeconds: Int64

  var nowSeconds: Int64 { control.nowSeconds }
  var passSeconds: Int64 { control.instructions?.passSeconds ?? 0 }

  func honours(_ endsAt: Int64) -> Bool {
    let now = nowSeconds
    if now < endsAt { return true }
    // A pass that had expired while a node could have renewed it stays expired.
    return !control.isConnected && endsAt >= control.lastContactSeconds && now < endsAt + graceSeconds
  }

  func check(_ check: StreamCheck) async throws -> StreamAllowance {
    for node in control.nodes.prefix(Self.maxTries) {
      let id = Hex.encode(entropy.bytes(16))
      let request = FetchRequest(
        .post, node + EdgePath.streamChecks(control.name), headers: control.headers(id: id),
        body: .bytes(EdgeStreamCheck(check).json.utf8), maxBodyBytes: 4096, connectTimeout: .seconds(1),
        timeout: Self.timeout)
      guard let response = try? await fetch.send(request),
        let answer = EdgeStreamAnswer(sealed: response.body, with: control.key, for: check, tokenID: id)
      else { continue }
      return try answer.get()
    }
    throw EdgeFailure("no node can check the stream")
  }
}

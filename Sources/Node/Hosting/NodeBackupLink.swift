// Carries the backup service's requests between nodes.

import Base
import Peers
import Sessions
import World

/// Loop-bound.
final class NodeBackupLink: BackupLink {
  private struct Message: ByteCodable {
    let bytes: [UInt8]

    init(_ bytes: [UInt8]) { self.bytes = bytes }
    init(from reader: inout ByteReader) throws(DecodeError) { bytes = try reader.lengthPrefixed() }
    func encode(to writer: inout ByteWriter) { writer.lengthPrefixed(bytes) }
  }

  private let call: Call<Message, Message>
  private let spawner: Spawner

  init(_ peers: Peers, spawner: Spawner) {
    call = Call(.backupRequest, peers)
    self.spawner = spawner
  }

  func serve(_ handler: @escaping ([UInt8]) async throws -> [UInt8]) {
    call.serve { [spawner] request, _, answer in
      spawner.spawn {
        do { answer(.success(Message(try await handler(request.bytes)))) } catch {
          answer(.failure(.failed("\(error)")))
        }
      }
    }
  }

  func ask(_ request: [UInt8], of hostID: UUID, within limit: Duration) async throws -> [UInt8] {
    try await suspend { call.ask(Message(request), of: hostID, within: limit, completion: $0) }.get().bytes
  }
}

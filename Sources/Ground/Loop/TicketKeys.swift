// The keys of TLS session tickets, shared by the loops of a group so that a client can resume its session at any of
// them. New certificate files get new keys.

import COpenSSL
import Synchronization

final class TicketKeys: Sendable {
  private struct Keys {
    let files: [TLSContext.Stamp]
    let bytes: [UInt8]
  }

  /// A name, an HMAC key and an AES key, as OpenSSL lays them out.
  private static let keyBytes = 80

  private let current = Mutex<Keys?>(nil)

  /// The first context to load these files gives its random keys to the others.
  func share(with context: OpaquePointer, loadedFrom files: [TLSContext.Stamp]) {
    var own = [UInt8](repeating: 0, count: Self.keyBytes)
    guard unsafe SSL_CTX_ctrl(context, SSL_CTRL_GET_TLSEXT_TICKET_KEYS, Self.keyBytes, &own) == 1 else { return }
    var shared = current.withLock { [own] current in
      if let current, current.files == files { return current.bytes }
      current = Keys(files: files, bytes: own)
      return own
    }
    _ = unsafe SSL_CTX_ctrl(context, SSL_CTRL_SET_TLSEXT_TICKET_KEYS, Self.keyBytes, &shared)
  }
}

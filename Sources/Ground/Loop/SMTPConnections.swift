// The idle connections of one mailer. Each is held by a libcurl handle, which one thread uses at a time.

import CCurl
import Synchronization

final class SMTPConnections: Sendable {
  /// The handles' addresses.
  private let idle = Mutex<[UInt]>([])

  func take() -> UnsafeMutableRawPointer? {
    unsafe UnsafeMutableRawPointer(bitPattern: idle.withLock { $0.popLast() } ?? 0)
  }

  /// The handle loses its options and callbacks, and keeps its connection.
  func keep(_ handle: UnsafeMutableRawPointer) {
    unsafe curl_easy_reset(handle)
    let address = UInt(bitPattern: handle)
    idle.withLock { $0.append(address) }
  }

  /// It blocks while the server answers QUIT.
  func closeAll() {
    while let handle = unsafe take() { unsafe curl_easy_cleanup(handle) }
  }
}

// Sends files from the page cache under TLS, on the event loop. All connections share its two buffers, so a slow client
// holds only the part of one piece that the kernel has not taken.

import COpenSSL
import CUV

@safe final class TLSFileSender {
  enum Outcome {
    case sent(bytes: Int)
    /// Reading would wait for the disk.
    case notCached
    case sessionBroken
  }

  /// Three full TLS records.
  static let pieceBytes = 49_152
  /// With the overhead of the shortest records that a client may ask for (RFC 6066: 512 bytes).
  private static let recordsBytes = pieceBytes + 16_384

  private let plain = UnsafeMutablePointer<CChar>.allocate(capacity: pieceBytes)
  private let records = UnsafeMutablePointer<CChar>.allocate(capacity: recordsBytes)
  private let method: OpaquePointer
  private let bio: OpaquePointer

  init() {
    guard let method = unsafe cssl_records_method(), let bio = unsafe BIO_new(method) else {
      preconditionFailure("BIO_new: no memory")
    }
    unsafe self.method = method
    unsafe self.bio = bio
  }

  deinit {
    unsafe BIO_free(bio)
    unsafe BIO_meth_free(method)
    unsafe plain.deallocate()
    unsafe records.deallocate()
  }

  /// Sends up to `pieceBytes` of `count`.
  func send(_ file: LocalFile, offset: Int64, count: Int64, in session: TLSSession, to socket: SocketStream) -> Outcome
  {
    let wanted = Int(min(count, Int64(Self.pieceBytes)))
    let read = unsafe Int(cuv_read_cached(file.descriptor.number, plain, wanted, offset))
    guard read > 0 else { return .notCached }
    let length = unsafe cssl_encrypt(session.ssl, bio, plain, read, records, Self.recordsBytes)
    guard length >= 0 else { return .sessionBroken }
    socket.sendNow(unsafe RawSpan(_unsafeStart: records, byteCount: length))
    return .sent(bytes: read)
  }
}

// gzip (RFC 1952, by zlib), for HTTP responses.

import CZ

public enum Gzip {
  /// A window of 32 KiB; adding 16 asks zlib for the gzip header and trailer.
  private static let windowBits: Int32 = 15 + 16

  /// - Parameter level: from 1, the fastest, to 9, the smallest.
  public static func compress(_ bytes: [UInt8], level: Int32) -> [UInt8] {
    var input = bytes
    var output = [UInt8](repeating: 0, count: Int(compressBound(uLong(bytes.count))) + 32)
    let count = unsafe input.withUnsafeMutableBufferPointer { input in
      unsafe output.withUnsafeMutableBufferPointer { output in
        unsafe withUnsafeTemporaryAllocation(of: z_stream.self, capacity: 1) { streams in
          // zlib needs the stream to keep its address.
          guard let stream = streams.baseAddress else { return 0 }
          unsafe stream.initialize(to: z_stream())
          let size = Int32(unsafe MemoryLayout<z_stream>.size)
          let status = unsafe deflateInit2_(
            stream, level, Z_DEFLATED, windowBits, 8, Z_DEFAULT_STRATEGY, zlibVersion(), size)
          defer { unsafe deflateEnd(stream) }
          unsafe stream.pointee.next_in = input.baseAddress
          unsafe stream.pointee.avail_in = uInt(input.count)
          unsafe stream.pointee.next_out = output.baseAddress
          unsafe stream.pointee.avail_out = uInt(output.count)
          precondition(unsafe status == Z_OK && deflate(stream, Z_FINISH) == Z_STREAM_END, "zlib lacks memory")
          return Int(unsafe stream.pointee.total_out)
        }
      }
    }
    return Array(output[..<count])
  }
}

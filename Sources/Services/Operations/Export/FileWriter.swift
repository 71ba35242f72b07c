// Writes the rows of one file of an export, as a series of gzip members (RFC 1952, section 2.2).

import Base
import Codec
import World

/// Loop-bound.
final class FileWriter {
  private static let memberBytes = 1 << 20
  private static let gzipLevel: Int32 = 3

  private let file: any DiskFile
  private let encoder: RowEncoder
  private var buffer = ByteWriter()
  private var summary: ExportManifest.File

  init(_ file: any DiskFile, tokens: TokenRange, encoder: RowEncoder) {
    self.file = file
    self.encoder = encoder
    summary = ExportManifest.File(tokens: tokens)
    buffer.append(encoder.header)
  }

  func write(_ row: RowMerger.RowValues) async throws {
    let start = buffer.count
    try encoder.write(row, to: &buffer)
    summary.rows += 1
    summary.longestLineBytes = max(summary.longestLineBytes, Int64(buffer.count - start))
    if buffer.count >= Self.memberBytes { try await flush() }
  }

  /// When it returns, the file is durable.
  func finish() async throws(DiskFailure) -> ExportManifest.File {
    // A file of no bytes is not valid gzip.
    if !buffer.isEmpty || file.sizeBytes == 0 { try await flush() }
    try await file.sync()
    summary.bytes = file.sizeBytes
    return summary
  }

  private func flush() async throws(DiskFailure) {
    try await file.append(Gzip.compress(buffer.bytes, level: Self.gzipLevel))
    buffer.removeAll()
  }
}

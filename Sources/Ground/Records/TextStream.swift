// A text file as UTF-8 with LF line ends, read by the line or by the byte. It holds one block at a time.

import Text

final class TextStream {
  struct Line {
    var number: Int
    /// Without its end; nil if it is too long.
    var bytes: [UInt8]?
  }

  /// Nil for bytes that are already decoded.
  private(set) var decoder: TextDecoder?
  /// The line of the next byte.
  private(set) var line = 1
  private var file: InputFile?
  private var buffer: [UInt8] = []
  private var position = 0
  private var isAfterReturn = false

  /// - Parameters:
  ///   - block: the file's first.
  ///   - file: the rest of it.
  init(_ block: [UInt8], rest file: InputFile? = nil, decoder: TextDecoder? = nil) throws(RecordFailure) {
    self.file = file
    self.decoder = decoder
    try load(block)
  }

  /// The start of the text, before any of it is read.
  var head: [UInt8] { Array(buffer.prefix(1 << 16)) }

  func peek() throws(RecordFailure) -> UInt8? {
    while position == buffer.count {
      guard let file else { return nil }
      try load(file.block())
    }
    return buffer[position]
  }

  /// Passes the byte that `peek` returned.
  func advance() {
    if buffer[position] == 0x0A { line += 1 }
    position += 1
  }

  /// A line over `maxBytes` is skipped without being kept.
  func nextLine(maxBytes: Int) throws(RecordFailure) -> Line? {
    guard try peek() != nil else { return nil }
    var result = Line(number: line, bytes: [])
    var length = 0
    while try peek() != nil {
      let end = buffer.offset(of: 0x0A, from: position) ?? buffer.count
      length += end - position
      if length > maxBytes { result.bytes = nil }
      result.bytes?.append(contentsOf: buffer[position..<end])
      position = end
      if end < buffer.count {
        advance()
        break
      }
    }
    return result
  }

  private func load(_ block: [UInt8]) throws(RecordFailure) {
    if block.count < InputFile.blockBytes { file = nil }
    var bytes = block
    do throws(TextFailure) {
      if let text = try decoder?.decode(block, isLast: file == nil) { bytes = Array(text.utf8) }
    } catch {
      throw RecordFailure("\(error.message(about: "The text")).", line: error.line.map { line + $0 - 1 })
    }
    buffer = []
    position = 0
    var start = isAfterReturn && bytes.first == 0x0A ? 1 : 0
    while let end = bytes.offset(of: 0x0D, from: start) {
      buffer += bytes[start..<end]
      buffer.append(0x0A)
      start = end + (bytes[end...].starts(with: [0x0D, 0x0A]) ? 2 : 1)
    }
    buffer += bytes[start...]
    isAfterReturn = bytes.last == 0x0D
  }
}

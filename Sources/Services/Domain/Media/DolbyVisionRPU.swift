// One frame's Dolby Vision metadata (RPU) of profile 8. Its level 5 block states the black bars in pixels, and a
// display blanks them. So a smaller rendition needs smaller numbers, which ffmpeg does not write. All else is kept.

import Base

struct DolbyVisionRPU: Sendable {
  static let unitType: UInt8 = 62
  /// The NAL unit's header, and a prefix that the checksum does not cover.
  private static let headBytes = 3
  /// The checksum, and the stop bit.
  private static let tailBytes = 5
  private static let offsetBits = 13

  /// Without emulation prevention.
  private var bytes: [UInt8] = []
  /// The bit at which the left, right, top and bottom offsets start. Nil without a level 5 block.
  private var activeArea: Int?

  init(unit: ArraySlice<UInt8>) {
    var zeros = 0
    for byte in unit {
      if zeros < 2 || byte != 3 { bytes.append(byte) }
      zeros = byte == 0 ? zeros + 1 : 0
    }
    while bytes.last == 0 { bytes.removeLast() }
    var bits = Bits(bytes: bytes.dropLast(Self.tailBytes), position: 8 * Self.headBytes)
    activeArea = try? bits.findActiveArea()
  }

  func unit(scaledFrom source: PixelSize, to rendition: PixelSize) -> [UInt8] {
    guard let activeArea else { return Self.escaped(bytes) }
    var bits = Bits(bytes: bytes.dropLast(Self.tailBytes), position: activeArea)
    for side in [\PixelSize.width, \.width, \.height, \.height] {
      guard let offset = try? bits.read(Self.offsetBits) else { return Self.escaped(bytes) }
      let scaled = offset * rendition[keyPath: side] / source[keyPath: side]
      bits.replaceLast(Self.offsetBits, with: min(scaled, 1 << Self.offsetBits - 1))
    }
    var checksum = ByteWriter()
    checksum.uint32(Self.crc(bits.bytes.dropFirst(Self.headBytes)))
    return Self.escaped(bits.bytes + checksum.take() + [0x80])
  }

  private static func escaped(_ bytes: [UInt8]) -> [UInt8] {
    var unit: [UInt8] = []
    for byte in bytes {
      if byte <= 3, unit.suffix(2) == [0, 0] { unit.append(3) }
      unit.append(byte)
    }
    return unit
  }

  /// CRC-32/MPEG-2, which zlib does not have.
  private static func crc(_ bytes: ArraySlice<UInt8>) -> UInt32 {
    var value = UInt32.max
    for byte in bytes {
      value ^= UInt32(byte) << 24
      for _ in 0..<8 { value = value << 1 ^ (value >> 31 == 1 ? 0x04C1_1DB7 : 0) }
    }
    return value
  }
}

private struct Bits {
  var bytes: [UInt8]
  var position: Int

  mutating func read(_ count: Int) throws(DecodeError) -> Int {
    try skip(count)
    var value = 0
    for index in position - count..<position {
      let byte = Int(bytes[index / 8])
      let shift = 7 - index % 8
      value = value << 1 | (byte >> shift) & 1
    }
    return value
  }

  mutating func replaceLast(_ count: Int, with value: Int) {
    for place in 0..<count {
      let bit = position - 1 - place
      let mask = UInt8(0x80) >> (bit % 8)
      bytes[bit / 8] = value >> place & 1 == 1 ? bytes[bit / 8] | mask : bytes[bit / 8] & ~mask
    }
  }

  private mutating func skip(_ count: Int) throws(DecodeError) {
    guard count <= 8 * bytes.count - position else { throw .truncated }
    position += count
  }

  /// An Exp-Golomb code. A signed one has the same length.
  @discardableResult
  private mutating func code() throws(DecodeError) -> Int {
    var zeros = 0
    while try read(1) == 0 { zeros += 1 }
    guard zeros < 32 else { throw .badValue("an Exp-Golomb code") }
    return try 1 << zeros - 1 + read(zeros)
  }

  private mutating func skipCodes(_ count: Int) throws(DecodeError) { for _ in 0..<count { try code() } }

  /// Reads from the RPU's type. ffmpeg has written it, so it does not refer to an earlier RPU.
  mutating func findActiveArea() throws(DecodeError) -> Int? {
    // The type, format, profile and level, and two flags.
    try skip(27)
    let fractionBits = try read(2) == 0 ? code() : nil
    try skip(3)
    let depth = try code() + 8
    try skipCodes(2)
    try skip(5)
    // No residual, display management data, and a mapping of its own.
    guard try read(3) == 0b110 else { return nil }
    try skipMapping(depth: depth, fractionBits: fractionBits)
    try skipCodes(3)
    // Two matrices with an offset, the signal's description, and the source's luminance and size.
    try skip(18 * 16 + 3 * 32 + 91 + 34)
    let blocks = try code()
    try skip(-position & 7)
    for _ in 0..<blocks {
      let length = try code()
      if try read(8) == 5 { return position }
      try skip(8 * length)
    }
    return nil
  }

  /// - Parameter fractionBits: nil if coefficients are floating-point numbers.
  private mutating func skipMapping(depth: Int, fractionBits: Int?) throws(DecodeError) {
    try skipCodes(3)
    var pieces = 0
    for _ in 0..<3 {
      let count = try code() + 1
      guard depth <= 16 else { throw .badValue("the bit depth") }
      try skip((count + 1) * depth)
      pieces += count
    }
    try skipCodes(2)
    for _ in 0..<pieces {
      let isPolynomial = try code() == 0
      let order = try (isPolynomial ? code() : read(2)) + 1
      if isPolynomial, order == 1 { try skip(1) }
      for _ in 0...(isPolynomial ? order : 7 * order) {
        if fractionBits != nil { try code() }
        try skip(fractionBits ?? 32)
      }
    }
  }
}

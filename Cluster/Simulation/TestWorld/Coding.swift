// What must hold of every value that goes over a wire or onto a disk, tried on one of them.

import Base

/// Writes a value, reads it back, cuts its bytes at every length and changes them at random: what is read must be what
/// was written, what is cut must throw where `isSelfContained`, and nothing may trap.
/// - Parameter isSelfContained: its end is known without the length of the bytes.
/// - Returns: what is wrong, with the seed.
public func codingProblem<Value: ByteCodable>(
  of value: Value, isSelfContained: Bool = true, seed: UInt64 = 0x4D45_5353, rounds: Int = 2_000
) -> String? {
  let bytes = value.encoded
  func read(_ bytes: [UInt8]) throws(DecodeError) -> Value {
    try bytes.withReader { (reader: inout ByteReader) throws(DecodeError) in try Value(from: &reader) }
  }
  guard let again = try? read(bytes) else { return "\(Value.self) cannot be read back" }
  guard again.encoded == bytes else { return "\(Value.self) is read back as another" }
  if isSelfContained {
    for length in 0..<bytes.count where (try? read(Array(bytes[..<length]))) != nil {
      return "\(Value.self) cut to \(length) of \(bytes.count) bytes is read all the same"
    }
  }
  var generator = SeededGenerator(seed: seed)
  for round in 0..<rounds where !bytes.isEmpty {
    var damaged = bytes
    for _ in 0...generator.below(3) where !damaged.isEmpty {
      let at = generator.below(damaged.count)
      switch generator.below(4) {
      case 0: damaged[at] ^= 1 << UInt8(generator.below(8))
      case 1: damaged[at] = generator.oneIn(2) ? 0xFF : 0
      case 2: damaged.remove(at: at)
      default: damaged.insert(UInt8(generator.below(256)), at: at)
      }
    }
    guard let other = try? read(damaged) else { continue }
    // What is read at all must have a form of its own.
    let form = other.encoded
    if (try? read(form))?.encoded != form { return "\(Value.self) of seed \(seed), round \(round), has two forms" }
  }
  return nil
}

// The order of keys.

import Glibc

extension [UInt8] {
  /// Takes the place of the standard library's, which compares a byte at a time.
  public func lexicographicallyPrecedes(_ other: [UInt8]) -> Bool {
    let order = unsafe memcmp(self, other, Swift.min(count, other.count))
    return order == 0 ? count < other.count : order < 0
  }
}

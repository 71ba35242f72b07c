// iconv, from one encoding to UTF-8.

import CUchardet

@safe final class Converter {
  struct Result {
    var utf8: [UInt8] = []
    /// From the first byte that could not be converted.
    var bytesLeft: Int
    var endsInCharacter = false
  }

  /// Files that are labelled with the first encoding commonly use the additional characters of the second.
  static let supersets = [
    "ISO-8859-1": "WINDOWS-1252", "LATIN1": "WINDOWS-1252", "ISO-8859-9": "WINDOWS-1254", "TIS-620": "WINDOWS-874",
    "ISO-8859-11": "WINDOWS-874", "GB2312": "GB18030", "GBK": "GB18030", "BIG5": "CP950", "SHIFT_JIS": "CP932",
    "EUC-KR": "CP949", "UHC": "CP949", "KOI8-R": "KOI8-U",
  ]

  private let handle: iconv_t

  /// Nil for an unknown encoding.
  init?(from encoding: String) {
    // To iconv, an empty name is the locale's encoding, and a slash starts options.
    guard !encoding.isEmpty, !encoding.contains("/"),
      let handle = unsafe iconv_open("UTF-8", Self.supersets[encoding] ?? encoding), Int(bitPattern: handle) != -1
    else { return nil }
    unsafe self.handle = handle
  }

  deinit { unsafe iconv_close(handle) }

  func convert(_ bytes: [UInt8], isLast: Bool) -> Result {
    var result = Result(bytesLeft: bytes.count)
    var piece = [CChar](repeating: 0, count: min(3 * bytes.count + 64, 1 << 16))
    unsafe bytes.withUnsafeBytes { input in
      var source = unsafe UnsafeMutablePointer(mutating: input.baseAddress?.assumingMemoryBound(to: CChar.self))
      var hasAdvanced = true
      while hasAdvanced {
        let before = result.bytesLeft
        var outputLeft = piece.count
        unsafe piece.withUnsafeMutableBufferPointer { output in
          var target = output.baseAddress
          if before > 0 {
            let status = unsafe iconv(handle, &source, &result.bytesLeft, &target, &outputLeft)
            result.endsInCharacter = unsafe status == -1 && __errno_location().pointee == EINVAL
          } else if isLast {
            // Converters that combine characters hold the last one back until they are flushed.
            unsafe iconv(handle, nil, nil, &target, &outputLeft)
          }
        }
        unsafe piece.withUnsafeBytes { unsafe result.utf8.append(contentsOf: $0.dropLast(outputLeft)) }
        hasAdvanced = result.bytesLeft < before
      }
    }
    return result
  }
}

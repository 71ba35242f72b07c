// The libraries for character encodings: uchardet detects, iconv converts.

import CUchardet

enum Charsets {
  /// Files that are labelled with the first encoding commonly use the additional characters of the second.
  private static let supersets = [
    "ISO-8859-1": "WINDOWS-1252", "LATIN1": "WINDOWS-1252", "ISO-8859-9": "WINDOWS-1254", "TIS-620": "WINDOWS-874",
    "ISO-8859-11": "WINDOWS-874", "GB2312": "GB18030", "GBK": "GB18030", "BIG5": "CP950", "SHIFT_JIS": "CP932",
    "EUC-KR": "CP949", "UHC": "CP949", "KOI8-R": "KOI8-U",
  ]

  /// uchardet's choice; nil if it has none.
  static func guess(_ bytes: [UInt8]) -> String? {
    guard let detector = unsafe uchardet_new() else { return nil }
    defer { unsafe uchardet_delete(detector) }
    let sample = bytes.map { CChar(truncatingIfNeeded: $0) }
    guard unsafe uchardet_handle_data(detector, sample, sample.count) == 0 else { return nil }
    unsafe uchardet_data_end(detector)
    let name = unsafe String(cString: uchardet_get_charset(detector))
    return name.isEmpty ? nil : supersets[name] ?? name
  }

  static func convert(_ bytes: ArraySlice<UInt8>, from encoding: String) throws(TextFailure) -> String {
    if encoding == "UTF-8", let text = String(validating: bytes, as: UTF8.self) { return text }
    // To iconv, an empty name is the locale's encoding, and a slash starts options.
    guard !encoding.isEmpty, !encoding.contains("/"),
      let converter = unsafe iconv_open("UTF-8", supersets[encoding.uppercased()] ?? encoding),
      Int(bitPattern: converter) != -1
    else {
      throw TextFailure(description: "unknown encoding \(encoding.prefix(40)); `iconv --list` prints the known ones")
    }
    defer { unsafe iconv_close(converter) }
    var converted: [UInt8] = []
    var piece = [CChar](repeating: 0, count: min(3 * bytes.count + 64, 1 << 16))
    var inputLeft = bytes.count
    unsafe bytes.withUnsafeBytes { input in
      var source = unsafe UnsafeMutablePointer(mutating: input.baseAddress?.assumingMemoryBound(to: CChar.self))
      var hasAdvanced = true
      while hasAdvanced {
        let before = inputLeft
        var outputLeft = piece.count
        unsafe piece.withUnsafeMutableBufferPointer { output in
          var target = output.baseAddress
          if inputLeft > 0 {
            unsafe iconv(converter, &source, &inputLeft, &target, &outputLeft)
          } else {
            // Converters that combine characters hold the last one back until they are flushed.
            unsafe iconv(converter, nil, nil, &target, &outputLeft)
          }
        }
        unsafe piece.withUnsafeBytes { unsafe converted.append(contentsOf: $0.dropLast(outputLeft)) }
        hasAdvanced = inputLeft < before
      }
    }
    guard inputLeft == 0 else {
      let line = converted.count { $0 == 0x0A } + 1
      throw TextFailure(description: "line \(line) is not valid \(encoding); save the file as UTF-8")
    }
    return String(decoding: converted, as: UTF8.self)
  }

  /// Reads what is valid as UTF-8, and every other byte in a single-byte encoding.
  static func convertUTF8(_ bytes: [UInt8], strayBytesFrom encoding: String) -> String {
    let strays = (UInt8(0x80)...0xFF).map { Array(((try? convert([$0], from: encoding)) ?? "\u{FFFD}").utf8) }
    var converted: [UInt8] = []
    converted.reserveCapacity(bytes.count)
    var offset = 0
    while offset < bytes.count {
      if let length = utf8Length(in: bytes, at: offset) {
        converted += bytes[offset..<offset + length]
        offset += length
      } else {
        converted += strays[Int(bytes[offset] - 0x80)]
        offset += 1
      }
    }
    return String(decoding: converted, as: UTF8.self)
  }

  /// The length of the UTF-8 character at an offset; nil if there is none.
  static func utf8Length(in bytes: [UInt8], at offset: Int) -> Int? {
    if bytes[offset] < 0x80 { return 1 }
    let length = (~bytes[offset]).leadingZeroBitCount
    guard (2...4).contains(length), offset + length <= bytes.count else { return nil }
    return String(validating: bytes[offset..<offset + length], as: UTF8.self) == nil ? nil : length
  }
}

// Character encodings: detection by uchardet, conversion by iconv.

import CUchardet

enum Charsets {
  /// The most likely encoding; nil if uchardet has no opinion.
  static func guess(_ bytes: [UInt8]) -> String? {
    guard let detector = unsafe uchardet_new() else { return nil }
    defer { unsafe uchardet_delete(detector) }
    let sample = bytes.map { CChar(truncatingIfNeeded: $0) }
    guard unsafe uchardet_handle_data(detector, sample, sample.count) == 0 else { return nil }
    unsafe uchardet_data_end(detector)
    let name = unsafe String(cString: uchardet_get_charset(detector))
    return name.isEmpty ? nil : name
  }

  static func convert(_ bytes: ArraySlice<UInt8>, from encoding: String) throws(TextFailure) -> String {
    guard let converter = unsafe iconv_open("UTF-8", encoding), Int(bitPattern: converter) != -1 else {
      throw TextFailure(description: "unknown encoding \(encoding); `iconv --list` prints the known ones")
    }
    defer { unsafe iconv_close(converter) }
    var input = bytes.map { CChar(truncatingIfNeeded: $0) }
    // No encoding needs more than three bytes of UTF-8 for one of its own.
    var output = [CChar](repeating: 0, count: 3 * input.count + 4)
    var inputLeft = input.count
    var outputLeft = output.count
    unsafe input.withUnsafeMutableBufferPointer { input in
      unsafe output.withUnsafeMutableBufferPointer { output in
        var source = input.baseAddress
        var target = output.baseAddress
        unsafe iconv(converter, &source, &inputLeft, &target, &outputLeft)
        // Converters that combine characters hold the last one back until they are flushed.
        unsafe iconv(converter, nil, nil, &target, &outputLeft)
      }
    }
    let converted = output.dropLast(outputLeft).map { UInt8(truncatingIfNeeded: $0) }
    guard inputLeft == 0 else {
      let line = converted.count { $0 == 0x0A } + 1
      throw TextFailure(description: "line \(line) is not valid \(encoding); save the file as UTF-8")
    }
    return String(decoding: converted, as: UTF8.self)
  }
}

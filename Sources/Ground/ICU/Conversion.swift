// ICU reads and writes UTF-16, into a buffer of the caller's.

extension String {
  /// - Parameter convert: gets the text, and a buffer that starts with a copy of it. It returns the length of its
  ///   result, and is called again with a larger buffer if that did not fit. A negative length is an error.
  func converted(by convert: (_ text: [UInt16], _ buffer: inout [UInt16]) -> Int32) -> String? {
    let text = Array(utf16)
    var capacity = 2 * text.count + 16
    while true {
      var buffer = text + repeatElement(0, count: capacity - text.count)
      let length = Int(convert(text, &buffer))
      guard length >= 0 else { return nil }
      if length <= capacity { return String(decoding: buffer[..<length], as: UTF16.self) }
      capacity = length
    }
  }
}

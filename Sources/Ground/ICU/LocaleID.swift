// ICU's IDs of locales, such as zh_Hant_TW, and its choice among them.

import CICU

public enum LocaleID {
  private static let capacity = Int(ULOC_FULLNAME_CAPACITY)

  /// Nil if the text is no BCP 47 tag.
  /// - Parameter isMaximal: whether to add the script and the region that are likely.
  public static func of(tag: String, isMaximal: Bool = false) -> String? {
    unsafe written { unsafe icu_locale(tag, isMaximal, $0, Int32(capacity)) }
  }

  /// The first of the best. Nil if none is good enough.
  public static func best(for wanted: String, among offered: [String]) -> String? {
    let bytes = offered.flatMap(\.utf8CString)
    return unsafe bytes.withUnsafeBufferPointer { bytes in
      let starts = bytes.indices.filter { unsafe $0 == 0 || bytes[$0 - 1] == 0 }
      let pointers = unsafe starts.map { unsafe bytes.baseAddress?.advanced(by: $0) }
      return unsafe written { unsafe icu_best_locale(wanted, pointers, Int32(pointers.count), $0, Int32(capacity)) }
    }
  }

  private static func written(by write: (UnsafeMutablePointer<CChar>) -> Int32) -> String? {
    var buffer = [CChar](repeating: 0, count: capacity)
    let length = Int(unsafe write(&buffer))
    return length > 0 ? String(decoding: buffer.prefix(length).map { UInt8(bitPattern: $0) }, as: UTF8.self) : nil
  }
}

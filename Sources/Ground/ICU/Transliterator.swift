// One of CLDR's transforms, such as "Latin-ASCII".

import CICU
import Synchronization

/// Opening one takes milliseconds. Only one thread may use it at a time.
@safe public final class Transliterator {
  private let handle: UnsafeMutablePointer<UTransliterator?>

  public init(_ name: String) {
    let units = Array(name.utf16)
    guard let handle = unsafe icu_transliterator_open(units, Int32(units.count)) else {
      preconditionFailure("ICU has no transform \(name)")
    }
    unsafe self.handle = handle
  }

  private static let sharedLatinToASCII = Mutex(Transliterator("Latin-ASCII"))

  /// Removes the accents of Latin letters. Any thread may call it.
  public static func latinToASCII(_ text: String) -> String { sharedLatinToASCII.withLock { $0(text) } }

  deinit { unsafe icu_transliterator_close(handle) }

  public func callAsFunction(_ text: String) -> String {
    let result = text.converted { text, buffer in
      unsafe icu_transliterate(handle, &buffer, Int32(text.count), Int32(buffer.count))
    }
    return result ?? text
  }
}

// HTTP's dates (RFC 9110 section 5.6.7): one form is written, the same one is read. The two obsolete forms are
// not read: a condition with such a date is ignored, which only costs the client a full answer.

import CTime

/// Times of day as HTTP and JSON write them, from seconds since the Unix epoch.
public enum HTTPDate {
  /// The names are English, because the process never calls `setlocale`.
  private static let form = "%a, %d %b %Y %H:%M:%S GMT"
  /// 9999-12-31: four digits of year are all the form has.
  private static let latestSeconds: Int64 = 253_402_300_799

  /// `Sun, 06 Nov 1994 08:49:37 GMT`. Times outside the years 1970 to 9999 are clamped.
  public static func format(_ seconds: Int64) -> String {
    var time = time_t(min(max(0, seconds), latestSeconds))
    var parts = unsafe tm()
    unsafe gmtime_r(&time, &parts)
    var text = [UInt8](repeating: 0, count: 32)
    let count = unsafe strftime(&text, text.count, form, &parts)
    return String(decoding: text.prefix(count), as: UTF8.self)
  }

  /// Seconds since the epoch; nil for anything but the form above.
  public static func parse(_ text: String) -> Int64? {
    var parts = unsafe tm()
    guard unsafe strptime(text, form, &parts) != nil else { return nil }
    let seconds = Int64(unsafe timegm(&parts))
    return format(seconds) == text ? seconds : nil
  }
}

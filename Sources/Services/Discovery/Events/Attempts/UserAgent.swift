// A browser's and a system's name from a User-Agent header. Only listed names come out, so no client can add any.

struct UserAgent {
  /// Browsers also name those that they derive from, so the first match counts.
  private static let browsers: KeyValuePairs<String, String> = [
    "Edg": "Edge", "OPR/": "Opera", "SamsungBrowser/": "Samsung Internet", "Firefox/": "Firefox", "FxiOS/": "Firefox",
    "Chrom": "Chrome", "CriOS/": "Chrome", "Tizen": "Samsung Internet", "Safari/": "Safari",
  ]
  private static let systems: KeyValuePairs<String, String> = [
    "Tizen": "Tizen", "Web0S": "webOS", "webOS": "webOS", "Roku": "Roku OS", "Xbox": "Xbox",
    "PlayStation": "PlayStation", "Apple TV": "tvOS", "AppleTV": "tvOS", "tvOS": "tvOS", "CrKey": "Chromecast",
    "Android": "Android", "iPhone": "iOS", "iPad": "iOS", "iOS": "iOS", "Windows": "Windows", "CrOS": "ChromeOS",
    "Mac": "macOS", "Linux": "Linux",
  ]
  private static let maxBytes = 512

  /// Empty if unknown.
  let browser: String
  let system: String

  init(_ header: String) {
    let bytes = Array(header.utf8.prefix(Self.maxBytes))
    func name(in names: KeyValuePairs<String, String>) -> String {
      names.first { word, _ in bytes.indices.contains { bytes[$0...].starts(with: word.utf8) } }?.value ?? ""
    }
    browser = name(in: Self.browsers)
    system = name(in: Self.systems)
  }
}

// What each web app may load.

enum ContentSecurityPolicy {
  /// `origins` are the nodes and edges that it may also fetch from, separated by spaces.
  case viewer(origins: String)
  case desk
  case console

  private static let common = [
    "default-src 'none'", "script-src 'self'", "style-src 'self'", "base-uri 'none'", "form-action 'none'",
    "frame-ancestors 'none'", "require-trusted-types-for 'script'",
  ]
  private static let staff = common + ["media-src blob:", "connect-src 'self'", "trusted-types manifest"]

  var directives: [String] {
    switch self {
    case .viewer(let origins):
      // With native HLS the video element fetches media itself. The posters of downloads are blobs.
      Self.common + [
        "img-src 'self' blob: \(origins)", "media-src 'self' blob: \(origins)", "connect-src 'self' \(origins)",
        "manifest-src 'self'", "worker-src 'self'", "trusted-types manifest service-worker",
      ]
    // The desk's images need a token, which an `img` element cannot send.
    case .desk: Self.staff + ["img-src 'self' blob:"]
    case .console: Self.staff + ["img-src 'self'"]
    }
  }
}

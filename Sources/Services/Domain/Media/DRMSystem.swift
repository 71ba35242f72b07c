// The commercial systems that keep a key from the viewer. What they put into a title comes from a key server.

/// The raw values are the API's.
public enum DRMSystem: String, CaseIterable, Sendable {
  case widevine, playready, fairplay

  /// As DASH-IF lists it (https://dashif.org/identifiers/content_protection).
  public var id: String {
    switch self {
    case .widevine: "edef8ba9-79d6-4ace-a3c8-27dcd51d21ed"
    case .playready: "9a04f079-9840-4286-ab92-e65be0885f95"
    case .fairplay: "94ce86fb-07ff-4f43-adb8-93d2fa968ca2"
    }
  }

  public func plays(_ scheme: Recipe.Protection) -> Bool { self != .fairplay || scheme == .cbcs }
}

/// How a title tells one system's players which licence they need.
public struct DRMSignal: Equatable, Sendable {
  public var system: DRMSystem
  /// A whole `pssh` box; empty where the system has none.
  public var box: [UInt8]
  /// One `#EXT-X-KEY` line.
  public var hlsTag: String?

  public init(_ system: DRMSystem, box: [UInt8], hlsTag: String?) {
    (self.system, self.box, self.hlsTag) = (system, box, hlsTag)
  }
}

/// What a tier is encrypted with.
public struct ContentKey: Equatable, Sendable {
  public var bytes: [UInt8]
  /// The one initialisation vector of its tracks, where a licence names it (FairPlay's does).
  public var vector: [UInt8]?
  /// None: ClearKey.
  public var signals: [DRMSignal]

  public init(_ bytes: [UInt8], vector: [UInt8]? = nil, signals: [DRMSignal] = []) {
    (self.bytes, self.vector, self.signals) = (bytes, vector, signals)
  }
}

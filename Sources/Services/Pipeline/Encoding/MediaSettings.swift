// The `media` section of the configuration.

import MediaStore
import Web

public struct MediaSettings: SettingsGroup {
  /// From one reading of all files to the next.
  var scrubSeconds = 86_400
  public var scrubKibibytesPerSecond = 16 << 10
  /// Empty: there is no bucket.
  public var bucketURL = ""
  public var region = "us-east-1"
  public var credentialsFile = ""
  var sourcePrefixes = ["sources/"]

  public init() {}

  public static var section: SettingsSection? { SettingsSection("media", "Storage of published media.") }

  public func check(on machine: Machine) throws {
    for prefix in sourcePrefixes
    where !prefix.hasSuffix("/") || prefix.hasPrefix("/") || prefix.hasPrefix(Bucket.mediaPrefix) {
      throw SettingFailure(
        "media.s3_source_prefixes takes prefixes such as sources/ or studio/deliveries/, outside"
          + " \(Bucket.mediaPrefix); not \(prefix)")
    }
  }

  public static var keys: [SettingKey<Self>] {
    [
      SettingKey(
        section: "media", name: "scrub_s", kind: .integer(\.scrubSeconds, 1...31_536_000),
        comment: "Seconds between scrubs, which read all published files and repair damaged ones."),
      SettingKey(
        section: "media", name: "scrub_rate_kib", kind: .integer(\.scrubKibibytesPerSecond, 1...1 << 22),
        comment: "KiB per second that a scrub reads; auto is 16384, or a smaller share of host.scrub_rate_mib."),
      SettingKey(
        section: "media", name: "s3_url", kind: .text(\.bucketURL),
        comment:
          "An S3 bucket for one more copy of every file, such as https://s3.example.org/BUCKET. Must be the same on"
          + " every node and not shared with another cluster. If empty, none is used."
      ),
      SettingKey(
        section: "media", name: "s3_region", kind: .text(\.region), comment: "The bucket's region."),
      SettingKey(
        section: "media", name: "s3_credentials_file", kind: .file(\.credentialsFile),
        comment:
          "A file with the line ACCESS_KEY:SECRET_KEY, or an AWS credentials file, which may have a session token."
          + " Reloaded on change."),
      SettingKey(
        section: "media", name: "s3_source_prefixes", kind: .list(\.sourcePrefixes, example: "sources/"),
        comment: "Editors can encode any object of the bucket whose key starts with one of these."),
    ]
  }
}

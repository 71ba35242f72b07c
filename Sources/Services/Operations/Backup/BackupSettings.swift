// The backup section of the configuration.

import Archive
import Web
import World

public struct BackupSettings: SettingsGroup {
  /// Empty: no continuous backup.
  public var target = ""
  public var keyFile = ""
  public var endpoint = ""
  public var region = "us-east-1"
  public var credentialsFile = ""
  public var baseIntervalSeconds = 86_400
  var retentionSeconds = 7 * 86_400
  var testIntervalSeconds = 86_400
  var bytesPerSecond = 64 << 20
  var maxSpoolBytes = 1024 << 20

  public init() {}

  public static var section: SettingsSection? { SettingsSection("backup", "Backups. See `marquee help backup`.") }

  public static var keys: [SettingKey<Self>] {
    let year = 366 * 86_400
    let entries: [(name: String, kind: SettingKey<Self>.Kind, comment: String)] = [
      (
        "target", .text(\.target),
        "Turns continuous backup on: s3://BUCKET/FOLDER, or the absolute path of a folder that all nodes share."
      ),
      ("key_file", .file(\.keyFile), "Encrypts all backups with the key in this file: at least 32 random characters."),
      ("s3_endpoint", .text(\.endpoint), "The S3 server, as https://HOST. If empty, Amazon S3 in s3_region."),
      ("s3_region", .text(\.region), "The bucket's region."),
      ("s3_credentials_file", .file(\.credentialsFile), "The keys for s3:// targets, as in media.s3_credentials_file."),
      ("base_interval_s", .integer(\.baseIntervalSeconds, 10...year), "The time between two base backups."),
      ("retention_s", .integer(\.retentionSeconds, 10...20 * year), "How far back a restore can go."),
      ("test_interval_s", .integer(\.testIntervalSeconds, 0...year), "The time between restore tests. 0: none."),
      ("rate_mib", .mebibytes(\.bytesPerSecond, 1...maxRateMebibytes), "What a backup may read each second."),
      (
        "spool_mib", .mebibytes(\.maxSpoolBytes, 1...1 << 20),
        "Writes that a node keeps while the target is unreachable. Beyond it, some seconds cannot be restored."
      ),
    ]
    return entries.map { SettingKey(section: "backup", name: $0.name, kind: $0.kind, comment: $0.comment) }
  }

  static let maxRateMebibytes = 100_000

  /// Nil without continuous backup.
  func continuousTarget() throws(SettingFailure) -> TargetAddress? {
    if target.isEmpty { return nil }
    let address: TargetAddress
    do { address = try TargetAddress(target) } catch { throw SettingFailure("backup.target: \(error)") }
    guard address.bucket == nil || !credentialsFile.isEmpty else {
      throw SettingFailure("backup.target is a bucket, which requires backup.s3_credentials_file")
    }
    return address
  }

  public func check(on machine: Machine) throws { _ = try continuousTarget() }
}

/// How a node reaches targets: real folders and buckets in a process, memory in the simulator.
public struct BackupStores {
  public static var none: BackupStores { BackupStores(key: nil) { throw BackupFailure("\($0) cannot be reached") } }

  let key: [UInt8]?
  let chunkBytes: Int
  let open: (TargetAddress) async throws -> any ObjectStore

  /// - Parameter key: nil if backups are not encrypted.
  public init(
    key: [UInt8]?, chunkBytes: Int = 1 << 20, open: @escaping (TargetAddress) async throws -> any ObjectStore
  ) {
    self.key = key
    self.chunkBytes = chunkBytes
    self.open = open
  }

  public func target(at address: TargetAddress, for use: BackupTarget.Use, world: World) async throws -> BackupTarget {
    try await BackupTarget(address, store: open(address), key: key, for: use, world: world)
  }
}

// Builds a node's clients of mail, S3, DRM and backup targets from the configuration, and refuses settings that cannot
// work.

import Accounts
import Archive
import Backup
import Base
import Encoding
import KeyServer
import LocalSystem
import Loop
import Media
import MediaStore
import World

extension NodeProcess {
  /// Backups have threads of their own, so a target that hangs holds up no viewer.
  private static let backupThreads = 6

  /// Nil if no email is sent.
  static func mailer(_ mail: EmailSettings, loop: Loop, world: World) throws -> CurlMailer? {
    if mail.url.isEmpty { return nil }
    return CurlMailer(loop: loop, entropy: world.entropy, settings: try mailSettings(mail))
  }

  static func mailSettings(_ mail: EmailSettings) throws -> MailSettings {
    if let problem = mail.credentialsProblem { throw CommandFailure(problem) }
    guard ["smtp://", "smtps://", "file:/"].contains(where: mail.url.hasPrefix) else {
      throw CommandFailure("mail.url must be smtp://HOST:PORT, smtps://HOST:PORT or file:/FOLDER, not \(mail.url)")
    }
    if mail.url.hasPrefix("file:"), !Files.isFolder(String(mail.url.dropFirst("file:".count))) {
      throw CommandFailure("mail.url: there is no directory \(mail.url.dropFirst("file:".count))")
    }
    guard mail.sender.contains("@") else {
      throw CommandFailure("mail.from must be an email address, such as marquee@example.org")
    }
    guard let replyTo = mail.replyAddress else {
      throw CommandFailure("mail.reply_to must be one email address without a name, such as help@example.org")
    }
    if mail.tls == .none || mail.tls == .unverified, !mail.user.isEmpty || !mail.authorityFile.isEmpty {
      throw CommandFailure("mail.user and mail.ca_file need verified TLS: remove mail.tls: \(mail.tls.rawValue)")
    }
    if mail.tls == .none, mail.url.hasPrefix("smtps:") {
      throw CommandFailure("smtps:// always uses TLS: use smtp:// in mail.url, or remove mail.tls: none")
    }
    if !mail.authorityFile.isEmpty, try !Files.text(mail.authorityFile).contains("CERTIFICATE-----") {
      throw CommandFailure("mail.ca_file: \(mail.authorityFile) has no certificate in PEM format")
    }
    var settings = MailSettings(url: mail.url, sender: mail.sender)
    settings.replyTo = replyTo
    settings.user = mail.user
    settings.password = try SecretFile.line(at: mail.passwordFile)
    settings.tls = mail.tls
    settings.authorityFile = mail.authorityFile
    return settings
  }

  static func bucket(_ media: MediaSettings, _ world: World, log: Logger) throws -> Bucket? {
    if media.bucketURL.isEmpty { return nil }
    guard isWebURL(media.bucketURL), !media.credentialsFile.isEmpty else {
      throw CommandFailure("media.s3_url must be https://HOST/BUCKET, and requires media.s3_credentials_file")
    }
    let credentials = try AWSCredentialsFile(path: media.credentialsFile, clock: world.clock, log: log)
    return Bucket(world: world, url: media.bucketURL, region: media.region) { credentials.current }
  }

  static func backupStores(_ backup: BackupSettings, loop: Loop, world: World, log: Logger) throws -> BackupStores {
    let key = backup.keyFile.isEmpty ? nil : try SecretFile.trimmedKey(at: backup.keyFile)
    guard backup.endpoint.isEmpty || isWebURL(backup.endpoint) else {
      throw CommandFailure("backup.s3_endpoint must be https://HOST, not \(backup.endpoint)")
    }
    var endpoint = backup.endpoint.isEmpty ? "https://s3.\(backup.region).amazonaws.com" : backup.endpoint
    if !endpoint.hasSuffix("/") { endpoint += "/" }
    let path = backup.credentialsFile
    let credentials = path.isEmpty ? nil : try AWSCredentialsFile(path: path, clock: world.clock, log: log)
    let privateFolders = PrivateFolders(mountInfo: (try? Files.text("/proc/self/mountinfo")) ?? "")
    var resolver: Threads?
    var disk: (any Disk)?
    var fetch: (any Fetch)?
    return BackupStores(key: key) { address in
      guard let bucket = address.bucket else {
        if resolver == nil, !privateFolders.isEmpty { resolver = Threads(loop: loop, threads: backupThreads) }
        if let resolver, let folder = try await resolver.run({ privateFolders.folder(containing: "\(address)") }) {
          throw BackupFailure(
            "\(address) is in the node's private \(folder), which systemd deletes when the node stops: choose a folder"
              + " such as /srv/backups, and add it to the unit's ReadWritePaths")
        }
        let opened = try disk ?? loop.makeDisk(root: "/", threads: backupThreads)
        disk = opened
        return FolderStore(disk: opened, folder: address.folder, world: world)
      }
      guard let credentials else {
        throw BackupFailure("\(address) requires backup.s3_credentials_file in the node's configuration")
      }
      fetch = fetch ?? CurlFetch(loop: loop, threads: BackupTarget.maxRequests + backupThreads, keepsConnections: true)
      let client = S3Client(
        world: world, fetch: fetch, url: endpoint + bucket, region: backup.region, names: .backup, maxAttempts: 6
      ) { credentials.current }
      return S3Store(client: client, folder: address.folder, world: world)
    }
  }

  static func keyServer(_ drm: DRMSettings, loop: Loop, log: Logger) throws -> KeyServer? {
    let servers = [DRMSystem.widevine: drm.widevineURL, .playready: drm.playReadyURL, .fairplay: drm.fairPlayURL]
      .filter { !$0.value.isEmpty }
    if drm.keyServerURL.isEmpty, servers.isEmpty { return nil }
    let urls = [drm.keyServerURL] + servers.values + (servers[.fairplay] == nil ? [] : [drm.certificateURL])
    guard !servers.isEmpty, urls.allSatisfy(isWebURL) else {
      throw CommandFailure(
        "drm requires https:// URLs in key_server_url, in at least one licence server key, and with FairPlay in"
          + " fairplay_certificate_url"
      )
    }
    var server = KeyServer(
      keysURL: drm.keyServerURL, authorization: try SecretFile.line(at: drm.credentialsFile), licenceURLs: servers,
      certificateURL: drm.certificateURL, fetch: CurlFetch(loop: loop, threads: 16))
    if !drm.awsCredentialsFile.isEmpty {
      let credentials = try AWSCredentialsFile(path: drm.awsCredentialsFile, clock: loop, log: log)
      server.keySigning = { FetchSigning(service: "execute-api", region: drm.awsRegion, keys: credentials.current) }
    }
    return server
  }

  private static func isWebURL(_ url: String) -> Bool { url.hasPrefix("http://") || url.hasPrefix("https://") }
}

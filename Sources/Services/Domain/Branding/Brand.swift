// A node's copy of the identity, the legal pages and the languages. It changes all at once, when the files that a new
// record names have been read.

import Base
import HTTP
import Sessions
import Web

/// Loop-bound.
public final class Brand {
  public private(set) var record = BrandRecord.blank
  public private(set) var identity = Identity()
  public private(set) var assets: BrandAssets
  /// Changes with any of them.
  public private(set) var version: Int64 = 0

  private let document: SettingsDocument<BrandRecord>?
  private let files: BrandFiles?
  private var known = Languages(uploaded: [:])
  private var stored: [String: [UInt8]] = [:]
  private var isLoaded = false

  /// - Parameter session: without one it keeps the defaults.
  public init(session: AvailableSession? = nil) {
    document = session.map { SettingsDocument("brand", session: $0) }
    files = session.map(BrandFiles.init)
    assets = BrandAssets(.blank, stored: [:], languages: known)
  }

  /// BCP 47 tags, English first.
  public var languages: [String] { known.tags }
  public func texts(of tag: String) -> [String: String] { known.texts(of: tag) }
  /// Without those that it takes from a built-in or a more general language.
  public func uploadedTexts(of tag: String) -> [String: String] { known.uploaded[tag] ?? [:] }
  public func translator(for tag: String?) -> Translator { translator(wishes: tag.map { [$0] } ?? []) }
  public func translator(for head: RequestHead) -> Translator { translator(wishes: head.languageWishes) }

  /// The newest version of each published page.
  public var legalVersions: [String: Int64] { record.legal.mapValues { Int64($0.count) } }

  public func currentLegalVersions() async throws -> [String: Int64] {
    try await read()
    return legalVersions
  }

  /// One of a `LegalVersion`'s files.
  public func text(ofFile name: String) async throws -> String {
    var bytes = stored[name]
    if bytes == nil { bytes = try await files?.read(name) }
    guard let bytes else { throw Problem.inside("The text of this version is missing. Restore it from a backup.") }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Reads the store only on a node that has just started, so that nothing goes out under the default name.
  public func load() async throws {
    if !isLoaded { try await refresh() }
  }

  /// As `SettingsDocument.refresh`.
  public func refresh() async throws {
    try await document?.refresh()
    try await follow()
  }

  /// Sees every acknowledged change.
  public func read() async throws {
    try await document?.read()
    try await follow()
  }

  /// - Parameter added: the new files that `change` names.
  public func update(adding added: [String: [UInt8]] = [:], _ change: (inout BrandRecord) throws -> Void) async throws {
    guard let document, let files else { throw Problem.inside("The brand has no store.") }
    // A change that is refused stores no file.
    try await document.read()
    var trial = document.value
    try change(&trial)
    for (name, bytes) in added.sorted(by: { $0.key < $1.key }) { try await files.add(bytes, as: name) }
    var previous: Set<String> = []
    let changed = try await document.update {
      previous = $0.replaceableFiles
      try change(&$0)
    }
    try await follow()
    // The change has been made, and a file that stays only takes space.
    for name in previous.subtracting(changed.replaceableFiles).sorted() { try? await files.remove(name) }
  }

  private func translator(wishes: [String]) -> Translator {
    let tag = known.best(of: wishes)
    return Translator(language: tag, texts: known.texts(of: tag), service: identity.name)
  }

  private func follow() async throws {
    while let document, let files, document.version != version {
      let next = document.value
      let nextVersion = document.version
      var contents: [String: [UInt8]] = [:]
      for name in next.replaceableFiles.union(next.legal.values.compactMap { $0.last?.htmlFile }).sorted() {
        contents[name] = stored[name]
        if contents[name] == nil { contents[name] = try await files.read(name) }
      }
      if document.version == nextVersion { take(next, version: nextVersion, contents: contents) }
    }
    isLoaded = true
  }

  private func take(_ next: BrandRecord, version: Int64, contents: [String: [UInt8]]) {
    self.version = version
    record = next
    stored = contents
    known = Languages(
      uploaded: next.languages.compactMapValues { name in
        contents[name].flatMap { try? JSON(parsing: $0) }.flatMap([String: String].apiValue)
      })
    assets = BrandAssets(next, stored: contents, languages: known)
    identity = Identity(next.identity)
    identity.logo = assets[.logo]?.bytes
    identity.logoPath = assets[.logo]?.path
    identity.iconPath = assets[.largeIcon]?.path
  }
}

// Reads every object that a restore from a target may need, and checks it.

/// Loop-bound.
public final class Verification {
  private static let maxProblems = 100

  public private(set) var bases: [BaseName] = []
  /// The first of them, in words.
  public private(set) var problems: [String] = []
  /// The base backups whose rows cannot all be restored.
  public private(set) var damagedBases: [BaseName] = []
  public private(set) var objects = 0
  private let target: BackupTarget

  public init(_ target: BackupTarget) { self.target = target }

  /// - Parameter didRead: is told each object's size, and how many of how many are done.
  public func run(didRead: (_ bytes: Int, _ done: Int, _ total: Int) async throws -> Void) async throws {
    bases = try await target.bases()
    guard let oldest = bases.first else { return }
    var chunks: Set<String> = []
    var files: Set<String> = []
    for base in bases {
      guard let manifest = try await check({ try await target.manifest(of: base) }) else { continue }
      chunks.formUnion(manifest.chunkNames)
      files.formUnion(manifest.files)
    }
    for key in try await target.publications(around: oldest).later {
      files.formUnion(try await check { try await target.names(in: key) } ?? [])
    }
    for file in files.sorted() {
      chunks.formUnion(try await check { try await target.chunks(ofFile: file) } ?? [])
      try await didRead(0, 0, chunks.count)
    }
    var keys = chunks.sorted().map(BackupTarget.key(ofChunk:))
    try await target.eachLogObject(shipped: oldest.seconds ... .max) { object in
      if object.oldestSeconds != nil { keys.append(object.key) }
    }
    var damaged: Set<String> = []
    for (index, key) in keys.enumerated() {
      let bytes = try await check { try await target.get(key) }
      if bytes == nil { damaged.insert(key) }
      try await didRead(bytes?.count ?? 0, index + 1, keys.count)
    }
    for base in bases where !problems.isEmpty {
      let needed = (try? await target.manifest(of: base))?.chunkNames.map(BackupTarget.key(ofChunk:))
      if needed?.contains(where: damaged.contains) ?? true { damagedBases.append(base) }
    }
  }

  /// - Returns: nil if the object is damaged. Other failures end the verification.
  private func check<Value>(_ read: () async throws -> Value) async throws -> Value? {
    objects += 1
    do { return try await read() } catch let failure as BackupFailure where failure.isDamage {
      if problems.count < Self.maxProblems { problems.append(failure.description) }
      return nil
    }
  }
}

// The folder `snapshots` of a data directory. Each snapshot is a LevelDB of its own in a subfolder, whose SSTables are
// hard links to the store's.
//
// A snapshot is built and removed under a name that begins with a dot, so a folder with any other name is complete.

import World

/// Every call blocks. Only one may work on a snapshot at a time.
public struct SnapshotFolder: Sendable {
  public struct Usage: Sendable {
    /// By snapshot, the size of the files that the store no longer shares.
    public var exclusiveBytes: [String: Int64] = [:]
    /// The same for all snapshots. A file that several have counts once.
    public var totalExclusiveBytes: Int64 = 0

    public init() {}
  }

  private static let descriptionName = "SNAPSHOT"

  private let dataDirectory: String
  /// The simulator's workers run on its one thread.
  private let simulated: OnLoop<SimulatedDisk>?
  private var path: String { "\(dataDirectory)/snapshots" }

  init(dataDirectory: String, disk: SimulatedDisk?) {
    self.dataDirectory = dataDirectory
    simulated = disk.map(OnLoop.init)
  }

  /// The complete snapshots.
  public func names() throws(StorageFailure) -> [String] { try subfolders().filter { !$0.hasPrefix(".") } }

  /// Removes what a crash has left of snapshots that were being taken or removed.
  public func removeUnfinished() throws(StorageFailure) {
    for name in try subfolders() where name.hasPrefix(".") { try Folder.remove("\(path)/\(name)") }
  }

  /// - Parameter description: the caller's own bytes, which are stored with a checksum.
  /// - Throws: `diskFull`, `io`; then there is no snapshot of this name.
  public func create(_ name: String, from checkpoint: Checkpoint, description: [UInt8]) throws(StorageFailure) {
    guard try !names().contains(name) else { throw .io("\(path)/\(name) exists") }
    if let copy = checkpoint.simulatedCopy?.value {
      copy.snapshots = [:]
      simulated?.value.snapshots[name] = copy
      return try setDescription(description, of: name)
    }
    let draft = "\(path)/.\(name)"
    do throws(StorageFailure) {
      try Folder.make(path)
      try Folder.remove(draft)
      try Folder.make(draft)
      try checkpoint.write(from: dataDirectory, to: draft)
      try setDescription(description, of: ".\(name)")
      try Folder.rename(draft, to: "\(path)/\(name)")
    } catch {
      try? remove(name)
      throw error
    }
  }

  public func remove(_ name: String) throws(StorageFailure) {
    if let disk = simulated?.value {
      disk.snapshots[name] = nil
      return
    }
    let hidden = "\(path)/.\(name)"
    if try names().contains(name) {
      try Folder.remove(hidden)
      try Folder.rename("\(path)/\(name)", to: hidden)
    }
    try Folder.remove(hidden)
  }

  /// - Throws: `corrupt`, `io`.
  public func description(of name: String) throws(StorageFailure) -> [UInt8] {
    guard let bytes = try database(of: name).readFile(Self.descriptionName) else {
      throw .corrupt("the file \(Self.descriptionName) is missing")
    }
    return bytes
  }

  public func setDescription(_ bytes: [UInt8], of name: String) throws(StorageFailure) {
    try database(of: name).writeFile(Self.descriptionName, bytes)
  }

  public func usage() throws(StorageFailure) -> Usage {
    guard simulated == nil else { return Usage() }
    let shared = Set(try Folder.list(dataDirectory).map(\.inode))
    var counted: Set<UInt64> = []
    var usage = Usage()
    for name in try names() {
      for file in try Folder.list("\(path)/\(name)") where !shared.contains(file.inode) {
        usage.exclusiveBytes[name, default: 0] += file.bytes
        if counted.insert(file.inode).inserted { usage.totalExclusiveBytes += file.bytes }
      }
    }
    return usage
  }

  /// Opens a snapshot's database for one operation.
  func withDatabase<Value>(
    of name: String, isReadOnly: Bool = false, _ body: (Database) throws(StorageFailure) -> Value
  ) throws(StorageFailure) -> Value {
    let database = database(of: name)
    if simulated == nil { database.useOwnThread(isPaused: isReadOnly) }
    // Opening would create an empty database in place of a missing one.
    guard try database.inspect(isThorough: false) != nil else { throw .corrupt("its data files are missing") }
    try database.open()
    let value = try body(database)
    try database.close()
    return value
  }

  private func database(of name: String) -> Database {
    var options = DatabaseOptions()
    options.blockCacheBytes = 1 << 20
    // LevelDB raises this to its minimum.
    options.maxOpenFiles = 1
    let home = simulated.map {
      StoreHome.simulated($0.value.snapshots[name] ?? SimulatedDisk(), directory: dataDirectory)
    }
    return Database(home ?? .directory("\(path)/\(name)"), options: options, wake: {})
  }

  private func subfolders() throws(StorageFailure) -> [String] {
    if let disk = simulated?.value { return disk.snapshots.keys.sorted() }
    return try Folder.list(path).filter(\.isFolder).map(\.name).sorted()
  }
}

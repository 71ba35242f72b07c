// What an operator does with the files of a node that does not run: has all of them checked, and has the node go on
// with what is left of them.

/// The directory is locked while it is read, and while it is mended.
public struct Salvage {
  private let database: Database
  public let damage: [FileDamage]
  /// What the node lacks already, and what it will once it is salvaged.
  public private(set) var gaps: Gaps

  /// Reads every file, and changes none; nil where there has never been a store.
  /// - Throws: `locked` while a node runs on it, `newerFormat`, `io`.
  public init?(_ home: StoreHome) throws(StorageFailure) {
    database = Database(home, options: DatabaseOptions(), wake: {})
    try database.checkFormat()
    guard let found = try database.inspect(isThorough: true) else { return nil }
    let read = try database.readGaps()
    damage = found + (read.damage.map { [$0] } ?? [])
    gaps = read.gaps
    for each in damage { gaps.add(each.loss) }
  }

  /// One of `Store.keepBeside`; nil where it cannot be read.
  public func keptBeside(_ name: String) -> [UInt8]? { try? database.readFile(name) }

  /// Drops what is damaged. The node serves none of `gaps` before other replicas have brought it.
  /// - Parameter acceptsLoss: what no other node has is served as it is; else reads of it fail.
  /// - Throws: `locked`, `diskFull`, `io`; it can be run again then.
  public mutating func run(acceptsLoss: Bool) throws(StorageFailure) {
    if acceptsLoss { gaps.acceptLoss() }
    if !gaps.isEmpty { try database.write(gaps) }
    try database.mend()
    guard damage.contains(where: { $0.loss == .unknown }) else { return }
    try database.open()
    database.compact(from: [], to: [.max])
    try database.close()
  }
}

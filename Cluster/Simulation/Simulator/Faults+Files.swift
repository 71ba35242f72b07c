// Damage to a store's files: while its node is down, or under it. One node at a time, until it has made up for it: of
// two copies that are both damaged nothing is promised.

import Base
import Storage

/// What may become of a file.
enum FileHarm: CaseIterable {
  case flipped, cut, zeroed, deleted
  /// It has the bytes of an earlier file of its kind.
  case swapped

  /// - Parameter earlier: the files of some time ago.
  func apply(to path: String, on disk: SimulatedDisk, earlier: [String: [UInt8]], _ random: inout SeededGenerator) {
    guard var bytes = disk.image[path] else { return }
    // The end of a file is where damage passes for a crash.
    let at = random.oneIn(3) ? max(0, bytes.count - 1 - random.below(40)) : random.below(max(1, bytes.count))
    switch self {
    case .flipped: disk.flip(path, offset: at, mask: 1 << random.below(8))
    case .cut: disk.truncate(path, bytes: at)
    case .zeroed:
      for index in at..<min(at + 512, bytes.count) { bytes[index] = 0 }
      disk.replace(path, with: bytes)
    case .deleted: disk.remove(path)
    case .swapped:
      let same = earlier.filter { Self.kind(of: $0.key) == Self.kind(of: path) }.max { $0.key < $1.key }
      if let same { disk.replace(path, with: same.value) }
    }
  }

  static func kind(of path: String) -> String { path.filter { !$0.isNumber } }
}

extension Faults {
  private static let kinds = ["/data/CURRENT", "/data/MANIFEST-", "/data/.log", "/data/.ldb"]

  var mayDamage: Bool { !cluster.hosts.contains { $0.isDamaged || $0.replacesDead } }

  /// Between a node's end and its start.
  func damageFile(_ host: SimulatedHost) -> (() -> Void)? {
    guard mayDamage, !host.hasDiskTrouble, let mend = kill(host) else { return nil }
    let kind = Self.kinds[random.below(Self.kinds.count)]
    let paths = host.disk.files.filter { FileHarm.kind(of: $0) == kind }
    guard !paths.isEmpty else { return mend }
    // Nothing tells the loss of what was never synced from a loss of power.
    if kind.hasSuffix(".log") { unsyncedIsLost(host) }
    let harm = FileHarm.allCases[random.below(FileHarm.allCases.count)]
    let path = paths[random.below(paths.count)]
    cluster.log.info("a file is damaged", ["path": path, "how": "\(harm)", "node": host.address])
    harm.apply(to: path, on: host.disk, earlier: host.filesAtStart, &random)
    sometimes("file damaged")
    watchDamage(host)
    return mend
  }

  /// While the node runs.
  func damageTable(_ host: SimulatedHost) -> (() -> Void)? {
    let paths = host.disk.files.filter { $0.hasSuffix(".ldb") }
    guard mayDamage, host.isRunning, !paths.isEmpty else { return nil }
    let harm = [FileHarm.flipped, .flipped, .zeroed, .cut][random.below(4)]
    harm.apply(to: paths[random.below(paths.count)], on: host.disk, earlier: [:], &random)
    watchDamage(host)
    return {}
  }

  /// What it alone has may be lost at any time until its scrubber has been everywhere, and it lacks nothing.
  func watchDamage(_ host: SimulatedHost, wellFor seconds: Int = 0) {
    runner.suffer(.filesDamaged(node: host.index))
    host.isDamaged = seconds < 10
    host.hasOperator = true
    guard host.isDamaged else { return }
    cluster.simulation.schedule(after: 1_000_000_000) { [self] in
      let isWell = host.node?.store.quarantine.hasGaps == false && !host.isPaused && !host.hasDiskTrouble
      watchDamage(host, wellFor: isWell ? seconds + 1 : 0)
    }
  }
}

// What a node keeps for others that are away, and how fast it makes up for what they missed.

import Repair
import Replica

extension Configuration {
  /// In cassandra.yaml's words.
  public struct Recovery: Hashable, Sendable {
    /// Whether hints are kept.
    public var hintedHandoffEnabled = true
    /// No hints for a node that is dead for longer.
    public var maxHintWindowMilliseconds = 3 * 3_600_000
    /// Handed over by this node a second, shared by the other nodes of the cluster; 0: no bound.
    public var hintedHandoffThrottleKibibytes = 1024
    /// On disk for one node; for all of them see `Limits.hintBytes`.
    public var maxHintsBytesPerHost = 128 << 20
    /// Replayed by this node a second, shared as above; 0: no bound.
    public var batchlogReplayThrottleKibibytes = 1024
    /// On disk, of batches that are not done.
    public var maxBatchlogBytes = 64 << 20
    /// What replicas have agreed on about a partition is forgotten when nobody has changed it for so long.
    public var paxosPurgeGraceSeconds = 86_400
    /// A node whose clock is further from most others' gives writes no timestamps; 0: it does all the same.
    public var maxClockSkewMilliseconds = 2_000
    /// Whether the node starts repairs without being asked.
    public var autoRepairEnabled = true
    /// Every range is repaired at least so often.
    public var repairIntervalSeconds = 86_400
    /// How fast SSTables are read to find damage.
    public var scrubKibibytesPerSecond = 5 << 10
    /// Repair's other settings, which only the simulator changes.
    public var repairTuning = RepairConfiguration()

    public init() {}
  }

  var hints: HintStore.Configuration {
    var hints = HintStore.Configuration()
    hints.isEnabled = recovery.hintedHandoffEnabled
    hints.window = .milliseconds(recovery.maxHintWindowMilliseconds)
    hints.maxBytes = limits.hintBytes
    hints.maxBytesPerHost = recovery.maxHintsBytesPerHost
    hints.maxBytesPerSecond = recovery.hintedHandoffThrottleKibibytes << 10
    return hints
  }

  var repair: RepairConfiguration {
    var repair = recovery.repairTuning
    repair.isAutomatic = recovery.autoRepairEnabled
    repair.intervalSeconds = Int64(recovery.repairIntervalSeconds)
    repair.skewSeconds = max(repair.skewSeconds, Int64(recovery.maxClockSkewMilliseconds + 999) / 1_000)
    repair.minGraceSeconds = max(
      repair.minGraceSeconds, Int64(timeouts.writeMilliseconds / 1_000) + repair.skewSeconds + 1)
    repair.requestTimeout = .milliseconds(max(timeouts.readMilliseconds, timeouts.writeMilliseconds))
    repair.hintWindowSeconds = Int64(recovery.maxHintWindowMilliseconds / 1_000)
    return repair
  }

  var batchlog: Batchlog.Configuration {
    var batchlog = Batchlog.Configuration()
    batchlog.replayAfter = .milliseconds(2 * timeouts.writeMilliseconds)
    batchlog.maxBytes = recovery.maxBatchlogBytes
    batchlog.maxReplayBytesPerSecond = recovery.batchlogReplayThrottleKibibytes << 10
    return batchlog
  }
}

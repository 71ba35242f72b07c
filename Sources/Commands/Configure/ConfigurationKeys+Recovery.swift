// The keys of what is kept for nodes that are away, under cassandra.yaml's names.

extension ConfigurationKey {
  static var recoverySection: ConfigurationSection {
    ConfigurationSection(
      name: "recovery",
      comment: "Hinted handoff, repair, the batch log, Paxos state and clock skew. Most names follow cassandra.yaml.")
  }

  static var recovery: [ConfigurationKey] {
    let rates = 0...1 << 22
    return [
      ConfigurationKey(
        section: "recovery", name: "hinted_handoff_enabled", kind: .flag(\.values.recovery.hintedHandoffEnabled),
        comment: "If true, writes that a replica misses are stored as hints."),
      ConfigurationKey(
        section: "recovery", name: "max_hint_window_ms",
        kind: .integer(\.values.recovery.maxHintWindowMilliseconds, 0...1 << 40),
        comment: "No hints are stored for a node that has been down for longer than this."),
      ConfigurationKey(
        section: "recovery", name: "max_hints_size_per_host_mib",
        kind: .mebibytes(\.values.recovery.maxHintsBytesPerHost, 1...1 << 20),
        comment: "Hints on disk for one node. See also limits.hints_mib."),
      ConfigurationKey(
        section: "recovery", name: "hinted_handoff_throttle_kib",
        kind: .integer(\.values.recovery.hintedHandoffThrottleKibibytes, rates),
        comment: "KiB per second of hints that a returning node receives from all others together; 0 is unlimited."),
      ConfigurationKey(
        section: "recovery", name: "auto_repair_enabled", kind: .flag(\.values.recovery.autoRepairEnabled),
        comment: "If true, the node starts repairs itself. If false, tombstones are purged only after marquee repair."),
      ConfigurationKey(
        section: "recovery", name: "repair_interval_seconds",
        kind: .integer(\.values.recovery.repairIntervalSeconds, 10...1 << 30),
        comment: "Automatic repair covers every range at least once in this many seconds."),
      ConfigurationKey(
        section: "recovery", name: "scrub_rate_kib",
        kind: .integer(\.values.recovery.scrubKibibytesPerSecond, 1...1 << 22),
        comment:
          "KiB per second at which SSTables are read to find damage; auto is 5120, or a smaller share of"
          + " host.scrub_rate_mib."),
      ConfigurationKey(
        section: "recovery", name: "batchlog_mib", kind: .mebibytes(\.values.recovery.maxBatchlogBytes, 1...1 << 20),
        comment: "The size of the batch log. Above this, coordinators get OVERLOADED."),
      ConfigurationKey(
        section: "recovery", name: "batchlog_replay_throttle_kib",
        kind: .integer(\.values.recovery.batchlogReplayThrottleKibibytes, rates),
        comment: "KiB per second of batch log replay, for all nodes together; 0 is unlimited."),
      ConfigurationKey(
        section: "recovery", name: "paxos_purge_grace_period_s",
        kind: .integer(\.values.recovery.paxosPurgeGraceSeconds, 1...1 << 30),
        comment:
          "The Paxos state of lightweight transactions is purged for partitions that have not changed for this long."),
      ConfigurationKey(
        section: "recovery", name: "max_clock_skew_ms",
        kind: .integer(\.values.recovery.maxClockSkewMilliseconds, 0...1 << 30),
        comment:
          "A node whose clock differs from the majority's by more than this rejects writes without a timestamp; 0"
          + " disables the check."
      ),
    ]
  }
}

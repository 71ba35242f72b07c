// The keys of a machine's budget.

extension ConfigurationKey {
  static var hostSection: ConfigurationSection {
    ConfigurationSection(
      name: "host",
      comment:
        "The budget that the nodes of host_addresses share. It applies to the keys of other sections that are auto.")
  }

  static var host: [ConfigurationKey] {
    [
      ConfigurationKey(
        section: "host", name: "memory_mib", kind: .share(\.host.memoryBytes, 128...1 << 26),
        comment: "Memory for all nodes together; auto is half of the machine's, or of its cgroup's limit."),
      ConfigurationKey(
        section: "host", name: "encode_workers", kind: .integer(\.host.workers, 0...256),
        comment:
          "Encode workers of all nodes together; auto is one for each core without a node, but at least a quarter of"
          + " the cores, and at most one for each 2.5 GiB outside memory_mib."),
      ConfigurationKey(
        section: "host", name: "scrub_rate_mib", kind: .mebibytes(\.host.scrubBytesPerSecond, 1...1 << 20),
        comment: "MiB per second that all nodes' scrubbers may read together."),
    ]
  }
}
